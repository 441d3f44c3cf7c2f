package io.althing.feature.keys.simulation;

import io.althing.client.keys.KeysNetwork;
import io.althing.client.rpc.RetryMode;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A network wrapper that simulates a client being killed just before one of its requests, after
/// which it sends nothing. Not thread-safe.

public final class MortalNetwork implements KeysNetwork {
    /// Thrown to kill the client. It is an `Error`, so it bypasses the SDK's exception handlers, as
    /// the end of a process would.
    public static final class Killed extends Error {
        private static final long serialVersionUID = 1;

        Killed() {
            super("the client was killed", null, false, false);
        }
    }

    private final KeysNetwork network;
    private long requestsLeft = Long.MAX_VALUE;

    public MortalNetwork(KeysNetwork network) {
        this.network = network;
    }

    /// Restarts the client, and lets it send this many requests before it is killed.
    public void liveFor(long requests) {
        requestsLeft = requests;
    }

    @Override
    public <Q, A> CompletableFuture<A> send(
            List<String> endpoints, MethodDescriptor<Q, A> method, Q request, RetryMode mode) {
        if (requestsLeft-- <= 0) {
            throw new Killed();
        }
        return network.send(endpoints, method, request, mode);
    }

    @Override
    public <A> A await(CompletableFuture<A> response) {
        return network.await(response);
    }

    @Override
    public void pause(long nanosMax) {
        network.pause(nanosMax);
    }

    @Override
    public long nanoTime() {
        return network.nanoTime();
    }

    @Override
    public long randomId() {
        return network.randomId();
    }
}
