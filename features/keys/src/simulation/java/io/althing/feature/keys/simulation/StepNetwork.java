package io.althing.feature.keys.simulation;

import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.LockKeyResponse;
import io.althing.client.error.AlthingException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.keys.KeysNetwork;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.feature.keys.service.UnaryMethods;
import io.althing.feature.messaging.service.nativeapi.CommitCall;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Carries the requests of clients to random members of a simulated cluster. It loses responses,
/// repeats requests, and delays some of them beyond the deadlines of messages and locks.
final class StepNetwork implements KeysNetwork {
    private static final long DELAY_NANOS = 2_000_000;
    private static final long GIVE_UP_NANOS = 1_000_000_000L;
    private static final long LOCK_WAIT_NANOS = 100_000_000L;
    private static final long STALL_NANOS = 3_000_000_000L;

    private final TurnScheduler scheduler;
    private final SimCluster cluster;
    private final RandomGenerator random;
    private boolean hasFaults = true;
    private String lastError = "none";

    StepNetwork(TurnScheduler scheduler, SimCluster cluster, RandomGenerator random) {
        this.scheduler = scheduler;
        this.cluster = cluster;
        this.random = random;
    }

    void heal() {
        hasFaults = false;
    }

    boolean hasFaults() {
        return hasFaults;
    }

    String lastError() {
        return lastError;
    }

    /// Decides whether a fault happens. After [#heal], none does.
    boolean happens(int onceIn) {
        return hasFaults && random.nextInt(onceIn) == 0;
    }

    @Override
    public <Q, A> CompletableFuture<A> send(
            List<String> endpoints, MethodDescriptor<Q, A> method, Q request, RetryMode mode) {
        Function<SimReplica, CompletableFuture<A>> call = replica -> serve(replica, method, request);
        boolean isCommit = request instanceof CommitRequest || request instanceof CommitKeysRequest;
        if (isCommit && happens(6)) {
            deliver(random.nextLong(happens(2) ? STALL_NANOS : DELAY_NANOS), call, new CompletableFuture<>());
        }
        return send(call, isCommit ? 8 : 60);
    }

    @SuppressWarnings("unchecked") // The type of the request determines that of the response.
    private static <Q, A> CompletableFuture<A> serve(SimReplica replica, MethodDescriptor<Q, A> method, Q request) {
        return request instanceof CommitRequest commit
                ? (CompletableFuture<A>)
                        CommitCall.send(replica.commitCommands(), Caller.ANONYMOUS, commit, replica::write)
                : UnaryMethods.of(replica).call(method, Caller.ANONYMOUS, request);
    }

    /// Replicates a command, and returns its result, or null if that is not known.
    @Nullable
    CommandResult write(Command command) {
        try {
            return await(send(replica -> replica.write(command), 60));
        } catch (AlthingException _) {
            return null;
        }
    }

    private <A> CompletableFuture<A> send(Function<SimReplica, CompletableFuture<A>> call, int faultOnceIn) {
        var response = new CompletableFuture<A>();
        scheduler.after(
                hasFaults ? GIVE_UP_NANOS : 10 * GIVE_UP_NANOS,
                () -> response.completeExceptionally(new UnknownOutcomeException("no response", null)));
        long nanos = random.nextLong(happens(2 * faultOnceIn) ? STALL_NANOS : DELAY_NANOS);
        deliver(nanos, call, happens(faultOnceIn) ? new CompletableFuture<>() : response);
        return response;
    }

    private <A> void deliver(long nanos, Function<SimReplica, CompletableFuture<A>> call, CompletableFuture<A> to) {
        scheduler.after(nanos, () -> {
            // A member that has just started has yet to learn the feature level again.
            List<SimMember> up = cluster.up().stream()
                    .filter(each -> each.member().store().membership().featureLevel() >= FeatureLevel.SECOND)
                    .toList();
            if (!up.isEmpty()) {
                SimMember member = up.get(random.nextInt(up.size()));
                member.attempt(() -> {
                    var _ = call.apply(new SimReplica(member.member())).whenComplete((value, failure) -> {
                        if (value instanceof LockKeyResponse lock && !lock.getGranted()) {
                            scheduler.after(LOCK_WAIT_NANOS, () -> to.complete(value));
                        } else if (failure == null) {
                            to.complete(value);
                        } else {
                            lastError = RequestErrors.of(failure) + " at " + scheduler.nowNanos() + " ns";
                            to.completeExceptionally(error(RequestErrors.of(failure)));
                        }
                    });
                });
            }
        });
    }

    private static AlthingException error(RequestException error) {
        return switch (error.kind()) {
            case ABORTED, FAILED_PRECONDITION, ALREADY_EXISTS, NOT_FOUND, OUT_OF_RANGE, INVALID_ARGUMENT ->
                new RefusedException(error.toString(), error, error.reason());
            default -> new UnknownOutcomeException(error.toString(), error);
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
