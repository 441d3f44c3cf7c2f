package io.althing.client.keys;

import io.althing.api.mapping.StageFailures;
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

/// The gRPC implementation of [KeysNetwork]. It connects to other clusters when they are first
/// needed.
public final class GrpcKeysNetwork implements KeysNetwork {
    private final Rpc home;
    private final Function<List<String>, Rpc> connect;
    private final Map<List<String>, Rpc> others = new HashMap<>();

    /// Holds the random generator, which is created lazily because that takes several milliseconds.
    private static final class Ids {
        static final SecureRandom RANDOM = new SecureRandom();
    }

    /// Creates a network for the connected cluster `home`.
    ///
    /// @param connect creates a client for another cluster's endpoints, with the same credentials
    ///     as `home`
    public GrpcKeysNetwork(Rpc home, Function<List<String>, Rpc> connect) {
        this.home = home.atLeader();
        this.connect = connect;
    }

    @Override
    public <Q, A> CompletableFuture<A> send(
            List<String> endpoints, MethodDescriptor<Q, A> method, Q request, RetryMode mode) {
        var response = new CompletableFuture<A>();
        Rpc rpc = endpoints.isEmpty() ? home : rpcOf(endpoints);
        Rpc waitingRpc = method == KeyTransactionsGrpc.getLockMethod()
                ? rpc.waiting(rpc.timeout().plusSeconds(1))
                : rpc;
        waitingRpc
                .call(method, request, mode, Function.<A>identity())
                .directly((value, failure) -> StageFailures.forward(response, value, failure));
        return response;
    }

    /// Returns the client for these endpoints. After `home` is closed, returns `home`, which
    /// rejects the request.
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

    /// Disconnects from the other clusters. Close the home client first.
    public synchronized void close() {
        others.values().forEach(Rpc::close);
    }
}
