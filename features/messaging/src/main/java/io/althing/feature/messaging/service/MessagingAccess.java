package io.althing.feature.messaging.service;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.MessagingResponse.Result;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.FailureReport;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.feature.messaging.state.model.MessagingRefusal;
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
import io.althing.store.auth.TeamRules;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.KeyRange;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.KeyspaceView;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends and receives messages on behalf of callers. Each member has one instance, which all
/// protocols share. Thread-safe; no method blocks.
///
/// The returned futures fail with a [RequestException], which protocols without gRPC must
/// translate. [RequestException#reason] returns the machine-readable reason.
public final class MessagingAccess implements AutoCloseable {

    /// The number of random bits in a delivery id. The high bits are the time, so that waiting
    /// consumers are served in order of arrival.
    private static final int RANDOM_BITS = 21;

    /// The number of bits below the random ones, which count the deliveries of one request.
    private static final int COUNT_BITS = Integer.SIZE - Integer.numberOfLeadingZeros(Take.MORE_DELIVERIES_MAX);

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

    /// Executes operations atomically: either all take effect in one revision, or none does.
    ///
    /// @return one result for each operation. If the request is refused, the future fails with the
    ///     reason
    public CompletableFuture<List<Result>> send(Caller caller, MessagingOperation... operations) {
        return send(caller, MessagingRequest.of(operations)).thenApply(MessagingResponse::results);
    }

    /// Executes a request, and returns its whole response.
    public CompletableFuture<MessagingResponse> send(Caller caller, MessagingRequest request) {
        return context.cacheFirstReads()
                .read(caller, () -> {
                    request.checkDelays(
                            Math.max(clock.millis(), member.majorityClock().millis()));
                    return request;
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(RequestErrors.of(failure)))
                .thenCompose(_ -> ForeignMessages.check(state, caller, request))
                .thenCompose(_ -> state.write(caller, request, MessagingResponse.class));
    }

    /// Executes a single operation, like [#send], and returns its result.
    ///
    /// @param type the class of the operation's result
    public <R extends Result> CompletableFuture<R> send(Caller caller, Class<R> type, MessagingOperation operation) {
        return send(caller, operation).thenApply(results -> type.cast(results.getFirst()));
    }

    /// Takes messages for a consumer, and waits for messages if there are none.
    ///
    /// @param take the request. This method assigns its id. To wait, it also sets `isWaiting`, and
    ///     a lease if the request has none
    /// @param waitMillis the longest time to wait; 0 to return at once
    /// @param abandoned a future that the caller completes when the client stops waiting. Messages
    ///     that have arrived for the request are then given back
    /// @return the delivery, or null if no messages arrived in time
    public CompletableFuture<@Nullable Delivery> take(
            Caller caller, Take take, long waitMillis, CompletableFuture<?> abandoned) {
        var numbered = take.withId(newId());
        if (waitMillis <= 0) {
            return new WaitingTake(context, this, caller, numbered, waits, _ -> {}).start(0, abandoned);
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
                            // The shared lease has expired, for example after a long pause of this process. Retry
                            // with a new lease.
                            waitingRequests.lost(lease);
                            return waitingRequests
                                    .id()
                                    .thenCompose(next -> take(caller, numbered, next, waitMillis, abandoned));
                        }));
    }

    private CompletableFuture<@Nullable Delivery> take(
            Caller caller, Take take, long lease, long waitMillis, CompletableFuture<?> abandoned) {
        var waiting = take.waiting(lease, take.lease() != 0 && take.endsWithLease());
        return new WaitingTake(context, this, caller, waiting, waits, _ -> {}).start(waitMillis, abandoned);
    }

    /// Takes messages like [#take], but goes on waiting after a delivery, as long as the request's
    /// limits allow more messages. Messages that arrive one by one then need no request each.
    ///
    /// @param take a request that waits, with a lease. This method assigns its ids
    /// @param accepted runs when the cluster has accepted the request. It must not block
    /// @param earlier receives the deliveries before the last one, in order. It must not block
    /// @return the last delivery, or null if the request has ended without a further delivery
    public CompletableFuture<@Nullable Delivery> takeSeveral(
            Caller caller,
            Take take,
            long waitMillis,
            CompletableFuture<?> abandoned,
            Runnable accepted,
            Consumer<Delivery> earlier) {
        var numbered = take.withIds(newId(), Take.MORE_DELIVERIES_MAX);
        return new WaitingTake(context, this, caller, numbered, waits, earlier).start(waitMillis, abandoned, accepted);
    }

    /// Returns the id for a new request. The time in it wraps around every four years, which only
    /// lets new requests overtake those that wait at that moment.
    private long newId() {
        long random = member.randomId() & (1L << RANDOM_BITS) - 1;
        return (clock.millis() << RANDOM_BITS | random) << COUNT_BITS & Long.MAX_VALUE;
    }

    /// Returns whether a request that failed with this error may succeed if it is retried.
    public static boolean isTemporary(RequestException error) {
        return switch (error.kind()) {
            case UNAVAILABLE, RESOURCE_EXHAUSTED -> true;
            default -> false;
        };
    }

    /// Returns the permission needed to receive the messages of a topic.
    public static ReadPermission toRead(String topic) {
        return ReadPermission.of(MessagingNames.permissionOfTopic(topic));
    }

    /// Returns the permission needed to send to a topic.
    public static ReadPermission toSend(String topic) {
        return ReadPermission.toWrite(MessagingNames.permissionOfTopic(topic));
    }

    /// Reads linearizably, and requires only that the caller is authenticated. The function itself
    /// must use [#may] to omit what the caller may not see.
    public <T> CompletableFuture<T> read(Caller caller, Function<MessagingReader, T> read) {
        return read(caller, ReadPermission.ANY_USER, read);
    }

    /// Reads linearizably, if the caller has the permission.
    public <T> CompletableFuture<T> read(Caller caller, ReadPermission permission, Function<MessagingReader, T> read) {
        return state.read(caller, permission, read.compose(MessagingReader::new));
    }

    /// Reads this member's local state, which may be stale. Requires only that the caller is
    /// authenticated.
    public <T> CompletableFuture<T> readOwnState(Caller caller, Function<MessagingReader, T> read) {
        return state.read(
                caller, ReadPermission.ANY_USER, Consistency.SERIALIZABLE, read.compose(MessagingReader::new));
    }

    /// Reads this member's local state on the current thread, without checking any permission.
    public <T> T readNow(Function<MessagingReader, T> read) {
        return state.readNow(read.compose(MessagingReader::new));
    }

    /// Watches a key range for a waiting call. Passes the result of `read` to `each` now and after
    /// every change of the range, until the call ends. The call fails if the caller loses the
    /// permission to read the topic.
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

    /// Returns the report for some handles of an operation. The list is empty below feature level 2,
    /// where a report would get the operation refused.
    public List<FailureReport> reports(int handles, String error, String consumer) {
        boolean isStored = member.store().membership().featureLevel() >= FeatureLevel.SECOND;
        return isStored && handles > 0 ? List.of(FailureReport.of(handles, error, consumer)) : List.of();
    }

    /// Returns whether the cluster knows the rules of [Take#isNative], which came with feature level
    /// 3.
    public boolean hasNativeRules() {
        return member.store().membership().featureLevel() >= FeatureLevel.THIRD;
    }

    /// Returns the current time, to convert the expiry of a delivery into a date or a duration.
    public ClusterTime time() {
        return member.time();
    }

    public TeamRules teams() {
        return member.store().auth().teams();
    }
}
