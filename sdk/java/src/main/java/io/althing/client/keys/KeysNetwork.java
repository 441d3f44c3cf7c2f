package io.althing.client.keys;

import io.althing.client.rpc.RetryMode;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The network, clock and randomness that transactions use. The simulator supplies its own
/// implementation. Applications do not use this interface.
public interface KeysNetwork {
    /// Sends a request. On failure, the future completes with an [AlthingException].
    ///
    /// @param endpoints the endpoints of a cluster in the shard map; empty for the connected
    ///     cluster
    <Q, A> CompletableFuture<A> send(List<String> endpoints, MethodDescriptor<Q, A> method, Q request, RetryMode mode);

    <A> A await(CompletableFuture<A> response);

    /// Waits for a random time below this limit.
    void pause(long nanosMax);

    long nanoTime();

    /// Returns a number that is not 0, and that others cannot guess.
    long randomId();
}
