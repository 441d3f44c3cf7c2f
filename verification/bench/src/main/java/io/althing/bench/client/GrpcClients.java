package io.althing.bench.client;

import io.althing.bench.harness.BenchCluster;
import io.althing.bench.harness.Turn;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Connects to etcd's API and to the native API for the length of a turn.
public final class GrpcClients {
    /// This timeout is long, because new JVMs respond slowly on a busy machine.
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private GrpcClients() {}

    /// Returns options with callbacks on the network threads, as in the clients of other systems.
    public static AlthingOptions options() {
        return AlthingOptions.defaults()
                .timeout(TIMEOUT)
                .attemptTimeout(TIMEOUT)
                .callbacks(Runnable::run);
    }

    /// Connects the SDK to all members.
    public static Althing sdk(Turn turn) {
        return turn.own(Althing.connect(turn.cluster().endpoints(), options()));
    }

    /// Connects the SDK to one member.
    public static Althing sdk(Turn turn, int client, AlthingOptions options) {
        return turn.own(Althing.connect(List.of(turn.cluster().address(BenchCluster.SDK, client)), options));
    }

    public static ManagedChannel channel(Turn turn, int client) {
        ManagedChannel channel = EtcdChannels.open(
                turn.cluster().address(BenchCluster.ETCD, client),
                turn.cluster().tls());
        turn.own(channel::shutdownNow);
        return channel;
    }

    /// Calls a method of an asynchronous stub, such as `call(stub::put, request)`.
    public static <Q, A> CompletableFuture<A> call(BiConsumer<Q, StreamObserver<A>> method, Q request) {
        var response = new CompletableFuture<A>();
        method.accept(request, observer(response::complete, response::completeExceptionally));
        return response;
    }

    public static <A> StreamObserver<A> observer(Consumer<A> responses, Consumer<Throwable> failure) {
        return new StreamObserver<>() {
            @Override
            public void onNext(A response) {
                responses.accept(response);
            }

            @Override
            public void onError(Throwable cause) {
                failure.accept(cause);
            }

            @Override
            public void onCompleted() {}
        };
    }
}
