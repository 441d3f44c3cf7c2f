package io.althing.feature.keys.simulation;

import io.althing.api.v1.ShardsGrpc;
import io.althing.client.error.AlthingException;
import io.althing.client.error.CompactedException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.keys.KeysNetwork;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.auth.Caller;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/// Delays, loses and repeats the requests of simulated clients. A request that its client has given
/// up on may still arrive.

final class FaultyKeysNetwork implements KeysNetwork {
    private static final long DELAY_NANOS = 2_000_000;
    private static final long GIVE_UP_NANOS = 30_000_000;
    private static final long STALL_NANOS = 5_000_000_000L;

    private final TurnScheduler scheduler;
    private final RandomGenerator random;

    /// The clusters, with the home cluster first. The endpoint of a cluster is its index in this
    /// list.
    private final List<StoreCluster> clusters;

    private boolean hasFaults;

    FaultyKeysNetwork(TurnScheduler scheduler, RandomGenerator random, List<StoreCluster> clusters) {
        this.scheduler = scheduler;
        this.random = random;
        this.clusters = clusters;
    }

    void setFaults(boolean areOn) {
        hasFaults = areOn;
    }

    private boolean happens(int onceIn) {
        return hasFaults && random.nextInt(onceIn) == 0;
    }

    private long delay() {
        return random.nextLong(happens(10) ? 10 * DELAY_NANOS : DELAY_NANOS);
    }

    @Override
    public <Q, A> CompletableFuture<A> send(
            List<String> endpoints, MethodDescriptor<Q, A> method, Q request, RetryMode mode) {
        StoreCluster cluster = clusters.get(endpoints.isEmpty() ? 0 : Integer.parseInt(endpoints.getFirst()));
        var response = new CompletableFuture<A>();
        boolean isDecisive = mode == RetryMode.WRITE || method == ShardsGrpc.getCommitPrimaryMethod();
        if (happens(isDecisive ? 12 : 150)) {
            scheduler.after(
                    GIVE_UP_NANOS,
                    () -> response.completeExceptionally(new UnknownOutcomeException("no response", null)));
            if (random.nextInt(4) > 0) {
                deliver(random.nextLong(2 * GIVE_UP_NANOS), cluster, method, request, new CompletableFuture<>());
            }
            return response;
        }
        // A stall outlasts the locks of prewrites, so that others roll the transaction back.
        deliver(
                happens(method == ShardsGrpc.getPrewriteMethod() ? 25 : 300) ? random.nextLong(STALL_NANOS) : delay(),
                cluster,
                method,
                request,
                response);
        if (mode != RetryMode.WRITE && happens(20)) {
            deliver(random.nextLong(10 * GIVE_UP_NANOS), cluster, method, request, new CompletableFuture<>());
        }
        return response;
    }

    private <Q, A> void deliver(
            long nanos, StoreCluster cluster, MethodDescriptor<Q, A> method, Q request, CompletableFuture<A> response) {
        scheduler.after(nanos, () -> {
            var _ = cluster.anyMember(random)
                    .call(method, Caller.ANONYMOUS, request)
                    .whenComplete((value, failure) -> scheduler.after(delay(), () -> {
                        if (failure == null) {
                            response.complete(value);
                        } else {
                            response.completeExceptionally(refusal(RequestErrors.of(failure)));
                        }
                    }));
        });
    }

    private static AlthingException refusal(RequestException error) {
        String text = error.toString();
        return switch (error.kind()) {
            case OUT_OF_RANGE -> new CompactedException(text, 0, error);
            case ABORTED, FAILED_PRECONDITION -> new RefusedException(text, error, error.reason());
            default -> throw new AssertionError("no correct client gets this error", error);
        };
    }

    @Override
    public <A> A await(CompletableFuture<A> response) {
        scheduler.await(response);
        return new Answer<>(response, Runnable::run).await();
    }

    @Override
    public void pause(long nanosMax) {
        scheduler.pause(random.nextLong(nanosMax));
    }

    @Override
    public long nanoTime() {
        return scheduler.nowNanos();
    }

    @Override
    public long randomId() {
        return random.nextLong() | 1;
    }
}
