package io.althing.feature.messaging.service;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingOperation.StopWaiting;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.MessagingResponse.Result;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.Command;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.VersionCompactedException;
import io.grpc.StatusRuntimeException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends and receives messages on behalf of callers. One for each member: all protocols share it. Any
/// thread; no method blocks.
///
/// A future that fails has a [StatusRuntimeException]. Protocols without gRPC translate it;
/// [GrpcErrors#reason] returns the reason for programs.
public final class MessagingAccess implements AutoCloseable {
    private static final int READERS = 2;

    /// Of the quota of the cluster: the rest is for all other data.
    private static final int QUOTA_PERCENT = 80;

    /// Of the id of a delivery, after the time: consumers are served in the order of their requests.
    private static final int RANDOM_BITS = 21;

    /// Longer than a request can be under way.
    private static final int GIVE_BACK_AGAIN_SECONDS = 15;

    private static final String NO_SUCH_LEASE = MessagingResponse.Reason.NO_SUCH_LEASE.name();

    private final ProtocolContext context;
    private final Member member;
    private final InstantSource clock;
    private final ExecutorService readers;
    private final DueMessages dueMessages;
    private final ConsumerLease waitingRequests;
    private final WaitingCallMetrics waits = new WaitingCallMetrics();

    private MessagingAccess(ProtocolContext context, InstantSource clock) {
        this.context = context;
        this.member = context.member();
        this.clock = clock;
        this.readers = Executors.newFixedThreadPool(READERS, context.threads("message-reads"));
        this.dueMessages = new DueMessages(context, clock);
        this.waitingRequests = new ConsumerLease(context);
        context.waitingCalls().register("messages", waits);
        dueMessages.start();
    }

    /// Returns the one of this member.
    public static MessagingAccess of(ProtocolContext context) {
        return context.shared(
                MessagingAccess.class,
                _ -> new MessagingAccess(context, context.member().clusterClock()));
    }

    /// All operations take effect in one revision, or none.
    ///
    /// @return a result for each of them; fails with the reason of a refusal
    public CompletableFuture<List<Result>> send(Caller caller, MessagingOperation... operations) {
        MessagingRequest request;
        try {
            request = MessagingRequest.of(clock.millis(), operations);
            checkSpace(request);
        } catch (IllegalArgumentException | StatusRuntimeException e) {
            return CompletableFuture.failedFuture(GrpcErrors.of(e));
        }
        return send(member, request.onBehalfOf(caller));
    }

    /// Refuses new messages before they exhaust the quota of the cluster, whose alarm would refuse keys, leases
    /// and consumers, too. [#send] calls it.
    ///
    /// @throws StatusRuntimeException with the reason `TOPIC_FULL`
    public void checkSpace(MessagingRequest request) {
        long quotaBytes = context.options().quotaBytes();
        long usedBytes = member.store().liveBytes();
        if (quotaBytes > 0
                && usedBytes > quotaBytes / 100 * QUOTA_PERCENT
                && request.operations().stream().anyMatch(this::addsMessages)) {
            throw MessagingErrors.clusterFull(usedBytes, quotaBytes, QUOTA_PERCENT);
        }
    }

    /// A repeated request is not refused: its sender would conclude that the messages are not stored.
    private boolean addsMessages(MessagingOperation operation) {
        return switch (operation) {
            case MessagingOperation.Publish publish -> !read(member, reader -> reader.isRepeated(publish));
            case MessagingOperation.Prepare _ -> true;
            default -> false;
        };
    }

    /// As [#send], for one operation.
    ///
    /// @param type of its result
    public <R extends Result> CompletableFuture<R> send(Caller caller, Class<R> type, MessagingOperation operation) {
        return send(caller, operation).thenApply(results -> type.cast(results.getFirst()));
    }

    /// Sends what no user has requested.
    static CompletableFuture<List<Result>> sendAsMember(
            Member member, InstantSource clock, MessagingOperation... operations) {
        return send(member, MessagingRequest.of(clock.millis(), operations).onBehalfOf(Caller.of(User.ROOT)));
    }

    /// As [#sendAsMember], for other protocols, such as for [MessagingOperation.TakeCheck].
    public CompletableFuture<List<Result>> sendAsMember(MessagingOperation... operations) {
        return sendAsMember(member, clock, operations);
    }

    private static CompletableFuture<List<Result>> send(Member member, Command command) {
        return ModuleRequests.send(member, command, MessagingAccess::results);
    }

    /// Returns the results of a request that was sent as a part of a [Command.Batch].
    ///
    /// @throws StatusRuntimeException if it was refused
    public static List<Result> results(ModuleResponse response) {
        return switch (response) {
            case MessagingResponse.Done(var _, var results) -> results;
            case MessagingResponse.Refused(var reason, var _, var name) -> throw MessagingErrors.of(reason, name);
            default -> throw ModuleRequests.unexpected(response);
        };
    }

    /// Takes messages, and waits for some if there are none.
    ///
    /// @param take its `isWaiting` and, without one, `lease` are replaced
    /// @param waitMillis 0 not to wait
    /// @param abandoned completes when the client does not wait any more; its messages are given back then
    /// @return null if there were none in time
    public CompletableFuture<@Nullable Delivery> take(
            Caller caller, Take take, long waitMillis, CompletableFuture<?> abandoned) {
        var numbered = take.withId(clock.millis() << RANDOM_BITS | member.randomId() & (1L << RANDOM_BITS) - 1);
        if (waitMillis <= 0) {
            return new WaitingTake(context, this, caller, numbered, waits).start(0, abandoned);
        }
        if (take.lease() != 0) {
            return take(caller, numbered, take.lease(), waitMillis, abandoned);
        }
        return waitingRequests
                .id()
                .<@Nullable Delivery>thenCompose(lease -> take(caller, numbered, lease, waitMillis, abandoned)
                        .exceptionallyCompose(failure -> {
                            if (!NO_SUCH_LEASE.equals(GrpcErrors.reason(GrpcErrors.of(failure)))) {
                                return CompletableFuture.failedFuture(failure);
                            }
                            // It expired, as after a long pause of this process.
                            waitingRequests.lost(lease);
                            return waitingRequests
                                    .id()
                                    .thenCompose(next -> take(caller, numbered, next, waitMillis, abandoned));
                        }));
    }

    private CompletableFuture<@Nullable Delivery> take(
            Caller caller, Take take, long lease, long waitMillis, CompletableFuture<?> abandoned) {
        var waiting = take.waiting(lease, take.lease() != 0 && take.endsWithLease());
        return new WaitingTake(context, this, caller, waiting, waits).start(waitMillis, abandoned);
    }

    /// Ends a request whose client does not get its messages, and returns them. Repeats this until the cluster
    /// has done it: else the request would keep its messages, or take the next ones.
    ///
    /// @return the outcome of the first time
    public CompletableFuture<List<Result>> giveBack(Caller caller, StopWaiting request) {
        return send(caller, request).whenComplete((_, failure) -> {
            if (failure != null && isTemporary(GrpcErrors.of(failure))) {
                giveBackLater(caller, request);
            }
        });
    }

    /// Whether a request that failed with this error can succeed when it is repeated.
    public static boolean isTemporary(StatusRuntimeException error) {
        return switch (error.getStatus().getCode()) {
            case UNAVAILABLE, RESOURCE_EXHAUSTED -> true;
            default -> false;
        };
    }

    /// As [#giveBack], once no request that was sent before this call is under way.
    void giveBackLater(Caller caller, StopWaiting request) {
        try {
            context.timers().schedule(() -> giveBack(caller, request), GIVE_BACK_AGAIN_SECONDS, TimeUnit.SECONDS);
        } catch (RejectedExecutionException _) {
            // The member stops: the leases of its clients end.
        }
    }

    /// A lease for a consumer that stays connected to this member. Close it when the consumer disconnects.
    public ConsumerLease newLease() {
        return new ConsumerLease(context);
    }

    /// Reads linearizably, for a caller that has logged in. The result must leave out what [#mayRead]
    /// refuses.
    ///
    /// @param read may throw a [StatusRuntimeException]
    public <T> CompletableFuture<T> read(Caller caller, Function<MessagingReader, T> read) {
        var result = new CompletableFuture<T>();
        member.awaitLinearizable(outcome -> onReader(result, () -> {
            if (outcome instanceof Outcome.Unavailable<StoreView> unavailable) {
                throw GrpcErrors.of(unavailable.reason());
            }
            GrpcErrors.throwIfFailed(member.store().authorizer().checkAuthenticated(caller));
            return read(member, read);
        }));
        return result;
    }

    /// As [#read], but of this member's own state, which may be old: for what a watch has reported. Checks
    /// no permissions.
    public <T> CompletableFuture<T> readOwnState(Function<MessagingReader, T> read) {
        var result = new CompletableFuture<T>();
        onReader(result, () -> read(member, read));
        return result;
    }

    private <T> void onReader(CompletableFuture<T> result, Supplier<T> part) {
        try {
            readers.execute(() -> {
                try {
                    result.complete(part.get());
                } catch (RuntimeException e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException _) {
            result.completeExceptionally(GrpcErrors.serverStopped());
        }
    }

    /// Reads the latest state of a member.
    public static <T> T read(Member member, Function<MessagingReader, T> read) {
        while (true) {
            try {
                return read.apply(new MessagingReader(member.store().keys(MessagingModule.NUMBER)));
            } catch (VersionCompactedException _) {
                // There is a later state.
            }
        }
    }

    /// Whether a caller has the permission to read this topic now.
    public boolean mayRead(Caller caller, String topic) {
        return mayRead(caller, MessagingReader.permissionOfTopic(topic));
    }

    /// Whether a caller has the permission to read this key now: see [MessagingReader].
    public boolean mayRead(Caller caller, Bytes key) {
        return member.store().authorizer().checkRead(caller, KeyRange.single(key)) == null;
    }

    /// Whether a caller has the permission to send to this topic now.
    public boolean mayWrite(Caller caller, String topic) {
        var key = KeyRange.single(MessagingReader.permissionOfTopic(topic));
        return member.store().authorizer().checkWrite(caller, key) == null;
    }

    /// @throws StatusRuntimeException if the permission is missing
    public void checkRead(Caller caller, String topic) {
        var key = KeyRange.single(MessagingReader.permissionOfTopic(topic));
        GrpcErrors.throwIfFailed(member.store().authorizer().checkRead(caller, key));
    }

    /// @throws StatusRuntimeException if the caller may neither receive messages of a topic nor send some
    public void checkReadOrWrite(Caller caller, String topic) {
        if (!mayWrite(caller, topic)) {
            checkRead(caller, topic);
        }
    }

    @Override
    public void close() {
        dueMessages.close();
        waitingRequests.close();
        readers.shutdown();
    }
}
