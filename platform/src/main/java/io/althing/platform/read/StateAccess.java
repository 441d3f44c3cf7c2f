package io.althing.platform.read;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.scope.ScopeMemory;
import io.althing.platform.scope.WorkScope;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.StoreView;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.TeamRules;
import io.althing.store.auth.User;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.KeyRange;
import io.althing.store.data.WorkBudget;
import io.althing.store.module.KeyspaceView;
import io.althing.store.watch.KeyEvent;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/// Writes, reads and subscribes to the state of one state machine on behalf of callers. Get an
/// instance from `ProtocolContext.access`. Thread-safe. Only [#readNow] reads on the calling
/// thread, and can block.
///
/// The futures fail with a [RequestException]. A protocol translates it by its
/// [RequestException#kind] and [RequestException#reason].
///
/// The functions that are passed as `read` follow these rules:
///
/// - They may throw a [io.althing.platform.state.RefusalException], or an
///   [IllegalArgumentException] for an invalid request.
/// - They may be called again with a later state, so they should have no side effects.
/// - Their result must not refer to the state or to one of its rows.
public final class StateAccess<O> {
    private static final int LONG_READ_KEYS = 2_000;

    private final TypedStateMachine<O> stateMachine;
    private final Member writer;
    private final StateReaders readers;
    private final boolean isLong;
    private final String readName;

    public StateAccess(TypedStateMachine<O> stateMachine, Member writer, StateReaders readers) {
        this(stateMachine, writer, readers, false);
    }

    private StateAccess(TypedStateMachine<O> stateMachine, Member writer, StateReaders readers, boolean isLong) {
        this.stateMachine = stateMachine;
        this.writer = writer;
        this.readers = readers;
        this.isLong = isLong;
        this.readName = "read of " + stateMachine.name();
    }

    /// Returns a [StateAccess] for reading a whole range without paging. If the range now has more
    /// than 2,000 keys, the reads of the returned object run on a separate thread for long reads.
    /// So a few clients that read everything do not delay the others. If the count is not cached,
    /// the reads start as short reads, and move to that thread when they exceed their budget.
    public StateAccess<O> sizedFor(Function<KeyspaceView, KeyRange> range) {
        Integer count = CacheFirstReads.ifCached(() -> readNow(keys -> keys.count(range.apply(keys))));
        return new StateAccess<>(stateMachine, writer, readers, count != null && count > LONG_READ_KEYS);
    }

    /// Validates an operation, proposes it, and returns its response. The store checks the caller's
    /// permissions. The future completes on the thread that applies the log, so its callbacks must
    /// be short.
    ///
    /// @param response the expected type of the response to this operation
    public <R extends ModuleResponse> CompletableFuture<R> write(Caller caller, O operation, Class<R> response) {
        return write(caller, operation, response, (received, _) -> received);
    }

    /// Works like [#write(Caller, Object, Class)], but converts the response.
    ///
    /// @param result computes the result from the response and the revision after the operation
    public <R extends ModuleResponse, T> CompletableFuture<T> write(
            Caller caller, O operation, Class<R> response, BiFunction<R, Long, T> result) {
        try {
            return ModuleRequests.sendForResult(
                    writer,
                    stateMachine.command(caller, operation),
                    applied -> result.apply(
                            response.cast(ModuleRequests.accepted(applied.response())), applied.revision()));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(RequestErrors.of(e));
        }
    }

    /// Checks the caller's permission, and reads the state linearizably.
    public <T> CompletableFuture<T> read(Caller caller, ReadPermission permission, Function<KeyspaceView, T> read) {
        return read(caller, permission, Consistency.LINEARIZABLE, read);
    }

    public <T> CompletableFuture<T> read(
            Caller caller, ReadPermission permission, Consistency consistency, Function<KeyspaceView, T> read) {
        return read(
                caller,
                permission,
                consistency,
                ScopeMemory.current().claimRequest(),
                WorkScope.inherit(readName),
                read);
    }

    private <T> CompletableFuture<T> read(
            Caller caller,
            ReadPermission permission,
            Consistency consistency,
            long bytes,
            WorkScope scope,
            Function<KeyspaceView, T> read) {
        var result = new CompletableFuture<T>();

        Function<KeyspaceView, T> allowed = keys -> {
            require(caller, permission);
            return scope.run(caller, readName, result::isCancelled, () -> read.apply(keys));
        };
        await(consistency, () -> attempt(caller, isLong, bytes, scope, allowed, result), result::completeExceptionally);
        return result;
    }

    private <T> void attempt(
            Caller caller,
            boolean asLong,
            long bytes,
            WorkScope scope,
            Function<KeyspaceView, T> read,
            CompletableFuture<T> result) {
        Runnable task = () -> {
            try {
                T value = readNow(keys -> read.apply(keys.charging(StateReaders.budget(asLong))));
                scope.enter(() -> result.complete(value));
            } catch (RuntimeException e) {
                if (e instanceof WorkBudget.Exceeded && !asLong) {
                    attempt(caller, true, bytes, scope, read, result);
                } else {
                    result.completeExceptionally(RequestErrors.of(e));
                }
            }
        };
        readers.read(caller, asLong, bytes, task, result::completeExceptionally);
    }

    /// Reads linearizably if possible, and otherwise falls back to the member's local state. The
    /// read fails if that state is older than what the client has already seen. Use this for data
    /// that clients need even while the cluster has no leader.
    ///
    /// @param knownRevision the greatest revision that the client has seen; 0 for none
    public <T> CompletableFuture<T> readEvenWithoutLeader(
            Caller caller, ReadPermission permission, long knownRevision, Function<KeyspaceView, T> read) {
        var mayBegin = new CompletableFuture<Void>();
        long bytes = ScopeMemory.current().claimRequest();
        WorkScope scope = WorkScope.inherit(readName);
        await(Consistency.LINEARIZABLE, () -> mayBegin.complete(null), error -> {
            // A member that has just restarted may be behind the state that it served before.
            if (readers.member.isCaughtUp() && readers.revision() >= knownRevision) {
                mayBegin.complete(null);
            } else {
                mayBegin.completeExceptionally(error);
            }
        });
        return mayBegin.thenCompose(_ -> read(caller, permission, Consistency.SERIALIZABLE, bytes, scope, read));
    }

    private void await(Consistency consistency, Runnable next, Consumer<RequestException> onFailure) {
        if (consistency == Consistency.SERIALIZABLE) {
            next.run();
            return;
        }
        readers.member.awaitCurrent(outcome -> {
            if (outcome instanceof Outcome.Unavailable<StoreView> unavailable) {
                onFailure.accept(RequestErrors.explained(unavailable));
            } else {
                next.run();
            }
        });
    }

    /// Reads this member's local state on the calling thread, without checking permissions. Use it
    /// for metrics, and to look up the details of a change that a subscription has reported. It may
    /// wait for the disk, so an event loop or a timer must call it through [CacheFirstReads].
    public <T> T readNow(Function<KeyspaceView, T> read) {
        return WorkScope.ensure(readName, () -> OwnState.read(readers.member, stateMachine.number(), read));
    }

    /// Returns the teams as this member knows them now.
    public TeamRules teams() {
        return readers.member.store().auth().teams();
    }

    public boolean hasTeams() {
        return readers.member.store().auth().hasTeams();
    }

    /// Returns whether a list for the caller must omit a lease, because it belongs to others.
    public boolean isLeaseUnlisted(Caller caller, long lease) {
        return readers.member.store().authorizer().isLeaseUnlisted(caller, lease);
    }

    /// Returns whether a caller must get the response for an absent lease, because a refusal would confirm it.
    public boolean isLeaseConcealed(Caller caller, long lease) {
        return readers.member.store().authorizer().isLeaseConcealed(caller, lease);
    }

    /// Returns whether a caller has a permission now.
    public boolean mayRead(Caller caller, ReadPermission permission) {
        return permission.check(readers.member.store().authorizer(), caller) == null;
    }

    /// Checks that the caller has a permission now.
    ///
    /// @throws RequestException if the caller lacks the permission
    public void require(Caller caller, ReadPermission permission) {
        RequestErrors.throwIfFailed(permission.check(readers.member.store().authorizer(), caller));
    }

    /// Returns a permission that the caller loses as soon as its user or one of its roles changes.
    /// Use it for a subscription to a list that is filtered with [#mayRead]. No single permission
    /// covers such a list, so the subscription must end whenever the filter could change.
    public ReadPermission unchangedRights(Caller caller) {
        List<?> granted = rightsOf(caller);
        return (_, _) -> granted.equals(rightsOf(caller)) ? null : Failure.PERMISSION_DENIED;
    }

    private List<?> rightsOf(Caller caller) {
        AuthState auth = readers.member.store().auth();
        User user = caller.user() == null ? null : auth.user(caller.user());
        return user == null || !auth.isEnabled()
                ? List.of(auth.isEnabled())
                : List.of(user, user.roles().stream().map(auth::role).toList());
    }

    /// Checks in advance that the caller is below its limit of watches. This is for protocols that
    /// cannot tell their clients later why a subscription has ended.
    ///
    /// @throws RequestException `RESOURCE_EXHAUSTED` if the caller may not open another
    ///     subscription
    public void requireWatch(Caller caller) {
        try (var counter = readers.userMeters.watchCounter()) {
            counter.add(caller);
        }
    }

    /// Subscribes to every change in a range, for as long as the caller has the permission.
    ///
    /// @param from the first revision to report; usually one more than the revision that the caller
    ///     has read
    /// @param onEnd is called if the subscription ends with an error. That can happen before this
    ///     method returns, or during a call of the listener
    public Subscription follow(
            Caller caller,
            ReadPermission permission,
            KeyRange range,
            long from,
            ChangeFeed.Listener listener,
            Consumer<RequestException> onEnd) {
        var subscription = new Subscription(readers, caller, permission, onEnd);
        var guarded = new ChangeFeed.Listener() {
            @Override
            public void changed(List<KeyEvent> events) {
                guard(() -> listener.changed(events));
            }

            @Override
            public long restart() {
                long[] revision = {readers.revision()};
                guard(() -> revision[0] = listener.restart());
                return revision[0];
            }

            private void guard(Runnable callback) {
                try {
                    if (subscription.isAllowed()) {
                        callback.run();
                    }
                } catch (RuntimeException e) {
                    subscription.fail(RequestErrors.of(e));
                }
            }
        };
        readers.add(subscription);
        if (subscription.isAllowed()) {
            subscription.hold(List.of(readers.feed(stateMachine.number(), range, from, guarded)));
        }
        return subscription;
    }

    /// Subscribes to a value that is computed from the state, for as long as the caller has the
    /// permission. The value is read now, and again whenever the keys that it depends on change.
    /// Intermediate values may be skipped.
    ///
    /// @param consistency how up to date the first value must be
    public <T> Subscription observe(
            Caller caller,
            ReadPermission permission,
            Consistency consistency,
            Function<KeyspaceView, Observed<T>> read,
            Observer<T> observer) {
        var subscription = new Subscription(readers, caller, permission, observer::ended);
        var observation = repeat(subscription, read, observer);
        subscription.onResume(observation::wake);
        // Wait before the first check, because a member that has not caught up may have outdated permissions.
        await(
                consistency,
                () -> {
                    readers.add(subscription);
                    observation.runSoon();
                },
                subscription::fail);
        return subscription;
    }

    <T> RepeatedRead<T> repeat(
            Subscription subscription, Function<KeyspaceView, Observed<T>> read, Observer<T> observer) {
        // A subscription can outlast the request that has opened it, so it has a scope of its own.
        var scope = WorkScope.ofStream("subscription");
        Function<KeyspaceView, Observed<T>> scoped =
                keys -> scope.run(subscription.caller, readName, subscription::isOver, () -> read.apply(keys));
        return new RepeatedRead<>(readers, stateMachine.number(), isLong, subscription, scoped, observer);
    }

    /// Returns subscriptions like those of [#observe] for values that many callers follow at once.
    /// The values come from this member's own state.
    ///
    /// @param read computes the value of a key, which must not depend on the caller
    public <K, T> SharedObservations<K, T> share(BiFunction<K, KeyspaceView, Observed<T>> read) {
        return new SharedObservations<>(this, readers, read);
    }

    /// Serves a server-streaming gRPC call with the values of [#observe], the first of which is
    /// linearizable. It handles flow control and cancellation. Call this before the handler
    /// returns.
    public <T> void stream(
            Caller caller,
            ReadPermission permission,
            Function<KeyspaceView, Observed<T>> read,
            StreamObserver<T> call) {
        var out = (ServerCallStreamObserver<T>) call;
        var subscription = new CompletableFuture<Subscription>();
        out.setOnCancelHandler(() -> Background.logFailure(subscription.thenAccept(Subscription::close)));
        // An interceptor can close the call too, for example when this member has lost its leader.
        out.setOnCloseHandler(() -> Background.logFailure(subscription.thenAccept(Subscription::close)));
        out.setOnReadyHandler(() -> Background.logFailure(subscription.thenAccept(Subscription::resume)));
        subscription.complete(observe(caller, permission, Consistency.LINEARIZABLE, read, new Observer<>() {
            private boolean isOver;

            @Override
            public synchronized void next(T value) {
                if (!isOver) {
                    out.onNext(value);
                }
            }

            @Override
            public synchronized void ended(RequestException error) {
                isOver = true;
                out.onError(error);
            }

            @Override
            public boolean isReady() {
                return out.isReady();
            }
        }));
    }
}
