package io.althing.client.keys;

import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import io.grpc.MethodDescriptor;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/// The network of real clients. It connects to further clusters when they are first needed.

public final class GrpcKeysNetwork implements KeysNetwork {
    private final Rpc home;
    private final Function<List<String>, Rpc> connect;
    private final Map<List<String>, Rpc> others = new HashMap<>();

    /// Initialised at the first transaction, because that takes several milliseconds.
    private static final class Ids {
        static final SecureRandom RANDOM = new SecureRandom();
    }

    /// @param connect makes a client for endpoints, with the credentials of the first one
    public GrpcKeysNetwork(Rpc home, Function<List<String>, Rpc> connect) {
        this.home = home.atLeader();
        this.connect = connect;
    }

    @Override
    public <Q, A> CompletableFuture<A> send(
            List<String> endpoints, MethodDescriptor<Q, A> method, Q request, RetryMode mode) {
        var response = new CompletableFuture<A>();
        Rpc rpc = endpoints.isEmpty() ? home : rpcOf(endpoints);
        Rpc patient = method == KeyTransactionsGrpc.getLockMethod()
                ? rpc.waiting(rpc.timeout().plusSeconds(1))
                : rpc;
        patient.ask(method, request, mode, Function.<A>identity()).directly((value, failure) -> {
            if (failure == null) {
                response.complete(value);
            } else {
                response.completeExceptionally(failure);
            }
        });
        return response;
    }

    /// A closed client refuses the request.
    private synchronized Rpc rpcOf(List<String> endpoints) {
        return home.isClosed()
                ? home
                : others.computeIfAbsent(endpoints, each -> connect.apply(each).atLeader());
    }

    @Override
    public <A> A await(CompletableFuture<A> response) {
        return new Answer<>(response, home.callbacks()).await();
    }

    @Override
    public void pause(long nanosMax) {
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(nanosMax));
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long randomId() {
        return Ids.RANDOM.nextLong() | 1;
    }

    /// Disconnects from the further clusters. Close the first one before.
    public synchronized void close() {
        others.values().forEach(Rpc::close);
    }
}
