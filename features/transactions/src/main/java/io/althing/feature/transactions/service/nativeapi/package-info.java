/// The native API for transactions, which applications and operators use, and the calls to
/// participants that are gRPC servers, connected workers or topics.
@NullMarked
package io.althing.feature.transactions.service.nativeapi;

import org.jspecify.annotations.NullMarked;
