package io.althing.feature.messaging.service;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRefusal;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.MessagingResponse.Result;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.node.Member;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.Observed;
import io.althing.platform.read.Observer;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.auth.Caller;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends and receives messages on behalf of callers. One for each member: all protocols share it. Any
/// thread; no method blocks.
///
/// A future that fails has a [RequestException]. Protocols without gRPC translate it;
/// [RequestException#reason] returns the reason for programs.
public final class MessagingAccess implements AutoCloseable {
    /// The share of the cluster's quota that messages may fill: the rest is for all other data.
    private static final int QUOTA_PERCENT = 80;

    /// The id of a delivery has these bits after its time, so consumers are served in order.
    private static final int RANDOM_BITS = 21;

    private static final String NO_SUCH_LEASE = MessagingRefusal.NO_SUCH_LEASE.name();

    private final ProtocolContext context;
    private final Member member;
    private final InstantSource clock;
    private final StateAccess<MessagingRequest> state;
    private final ConnectedConsumers consumers;
    private final ConsumerLease waitingRequests;
    private final ConnectedProducers producers = new ConnectedProducers();
    private final WaitingCallMetrics waits = new WaitingCallMetrics();

    private MessagingAccess(ProtocolContext context) {
        this.context = context;
        this.member = context.member();
        this.clock = member.clusterClock();
        this.state = context.access(MessagingModule.MACHINE);
        this.consumers = new ConnectedConsumers(member);
        this.waitingRequests = consumers.newLease();
        context.waitingCalls().register("messages", waits);
        context.provide(ConnectedProducers.class, producers);
        context.provide(ConnectedConsumers.class, consumers);
    }

    /// Returns this member's instance.
    public static MessagingAccess of(ProtocolContext context) {
        return context.shared(MessagingAccess.class, MessagingAccess::new);
    }

    public ConnectedProducers producers() {
        return producers;
    }

    public ConnectedConsumers consumers() {
        return consumers;
    }

    /// All operations take effect in one revision, or none.
    ///
    /// @return a result for each of them; fails with the reason of a refusal
    public CompletableFuture<List<Result>> send(Caller caller, MessagingOperation... operations) {
        var request = MessagingRequest.of(operations);
        try {
            admit(request);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(RequestErrors.of(e));
        }
        return state.write(caller, request, MessagingResponse.class).thenApply(MessagingResponse::results);
    }

    /// Refuses messages for a time too far ahead. Also refuses new messages before they exhaust the quota of
    /// the cluster, whose alarm would refuse keys, leases and consumers, too. [#send] calls it.
    public void admit(MessagingRequest request) {
        request.checkDelays(Math.max(clock.millis(), member.majorityClock().millis()));
        long quotaBytes = context.options().quotaBytes();
        long usedBytes = member.store().liveBytes();
        if (quotaBytes > 0
                && usedBytes > quotaBytes / 100 * QUOTA_PERCENT
                && request.operations().stream().anyMatch(this::addsMessages)) {
            throw MessagingRefusal.TOPIC_FULL.because("the cluster accepts messages up to " + QUOTA_PERCENT
                    + " % of its quota of " + quotaBytes + " bytes, and keeps " + usedBytes
                    + ": free space with ctl topic retention, or raise --quota-backend-bytes");
        }
    }

    /// A repeated request is not refused: its sender would conclude that the messages are not stored.
    private boolean addsMessages(MessagingOperation operation) {
        return switch (operation) {
            case MessagingOperation.Publish publish -> !readNow(reader -> reader.isRepeated(publish));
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
                            if (!NO_SUCH_LEASE.equals(RequestErrors.of(failure).reason())) {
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

    /// Whether a request that failed with this error can succeed when it is repeated.
    public static boolean isTemporary(RequestException error) {
        return switch (error.kind()) {
            case UNAVAILABLE, RESOURCE_EXHAUSTED -> true;
            default -> false;
        };
    }

    /// Returns the permission to receive the messages of a topic.
    public static ReadPermission toRead(String topic) {
        return ReadPermission.of(MessagingNames.permissionOfTopic(topic));
    }

    /// Returns the permission to send to a topic.
    public static ReadPermission toSend(String topic) {
        return ReadPermission.toWrite(MessagingNames.permissionOfTopic(topic));
    }

    /// Reads linearizably, for a caller that has logged in. The result must leave out what [#may] refuses.
    public <T> CompletableFuture<T> read(Caller caller, Function<MessagingReader, T> read) {
        return read(caller, ReadPermission.ANY_USER, read);
    }

    /// Reads linearizably.
    public <T> CompletableFuture<T> read(Caller caller, ReadPermission permission, Function<MessagingReader, T> read) {
        return state.read(caller, permission, read.compose(MessagingReader::new));
    }

    /// Reads this member's own state, which may be old, for a caller that has logged in.
    public <T> CompletableFuture<T> readOwnState(Caller caller, Function<MessagingReader, T> read) {
        return state.read(
                caller, ReadPermission.ANY_USER, Consistency.SERIALIZABLE, read.compose(MessagingReader::new));
    }

    /// Reads this member's own state on this thread, and checks no permission.
    public <T> T readNow(Function<MessagingReader, T> read) {
        return state.readNow(read.compose(MessagingReader::new));
    }

    /// Lets a call wait: passes on what is read now, and after each change of a range, until the call ends.
    /// It fails when the caller may not read the topic any more.
    public <T> void observe(
            WaitingCall<?> call,
            Caller caller,
            String topic,
            KeyRange range,
            Function<MessagingReader, T> read,
            Consumer<T> each) {
        var observer = new Observer<T>() {
            @Override
            public void next(T value) {
                each.accept(value);
            }

            @Override
            public void ended(RequestException error) {
                call.onError(error);
            }
        };
        Function<KeyspaceView, Observed<T>> observed =
                keys -> Observed.of(read.apply(new MessagingReader(keys)), range);
        call.hold(() -> state.observe(caller, toRead(topic), Consistency.SERIALIZABLE, observed, observer)::close);
    }

    /// Returns whether a caller has a permission now.
    public boolean may(Caller caller, ReadPermission permission) {
        return state.mayRead(caller, permission);
    }

    /// Returns whether a caller has the permission to send to this topic now.
    public boolean mayWrite(Caller caller, String topic) {
        return may(caller, toSend(topic));
    }

    @Override
    public void close() {
        waitingRequests.close();
    }
}
