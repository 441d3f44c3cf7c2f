/// What all gRPC services share: errors, unary responses, memory budgets, and interceptors for the
/// state of the member.
@NullMarked
package io.althing.platform.grpc;

import org.jspecify.annotations.NullMarked;
