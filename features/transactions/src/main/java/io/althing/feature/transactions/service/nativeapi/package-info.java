/// Transactions across services: the service for applications and operators, and calls to programs
/// that are connected by gRPC.
@NullMarked
package io.althing.feature.transactions.service.nativeapi;

import org.jspecify.annotations.NullMarked;
