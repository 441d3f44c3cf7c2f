package io.althing.client.keys;

import io.althing.client.rpc.RetryMode;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// All that transactions need of their surroundings. The simulator has its own; programs do not use
/// this.

public interface KeysNetwork {
    /// Sends a request. The future fails with an [AlthingException].
    ///
    /// @param endpoints of a cluster in the map; empty for the one that the client is connected to
    <Q, A> CompletableFuture<A> send(List<String> endpoints, MethodDescriptor<Q, A> method, Q request, RetryMode mode);

    <A> A await(CompletableFuture<A> response);

    /// Waits for a random time below this limit.
    void pause(long nanosMax);

    long nanoTime();

    /// Returns a number that is not 0, and that others cannot guess.
    long randomId();
}
