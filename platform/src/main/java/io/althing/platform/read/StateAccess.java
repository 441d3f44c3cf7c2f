package io.althing.platform.read;

import io.althing.node.Outcome;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.expansion.CallMemory;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.StoreView;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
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

/// Writes, reads and follows the state of one state machine on behalf of callers. Any thread; only
/// [#readNow] blocks.
///
/// A future fails with a [RequestException], which a protocol without gRPC translates by its code
/// and its [RequestException#reason]. A function that reads may throw a
/// [io.althing.platform.state.RefusalException], or an [IllegalArgumentException] for a wrong request.
/// It may be called again with a later state, and must not let the state or a row of it escape.
public final class StateAccess<O> {
    private static final int LONG_READ_KEYS = 2_000;

    private final TypedStateMachine<O> stateMachine;
    private final StateReaders readers;
    private final boolean isLong;

    public StateAccess(TypedStateMachine<O> stateMachine, StateReaders readers) {
        this(stateMachine, readers, false);
    }

    private StateAccess(TypedStateMachine<O> stateMachine, StateReaders readers, boolean isLong) {
        this.stateMachine = stateMachine;
        this.readers = readers;
        this.isLong = isLong;
    }

    /// Returns the access for reads of a whole range, without pages. If the range has many keys now, they
    /// run on a separate thread, so that a few clients that read everything do not delay the others.
    public StateAccess<O> sizedFor(Function<KeyspaceView, KeyRange> range) {
        return new StateAccess<>(
                stateMachine, readers, readNow(keys -> keys.count(range.apply(keys))) > LONG_READ_KEYS);
    }

    /// Validates an operation and replicates it. The store checks the caller's permissions.
    ///
    /// @param response the type of the response to this operation. The future completes on the thread that
    ///     applies the log, so what depends on it must be short
    public <R extends ModuleResponse> CompletableFuture<R> write(Caller caller, O operation, Class<R> response) {
        return write(caller, operation, response, (received, _) -> received);
    }

    /// @param result makes the result from the response and the revision after the operation
    public <R extends ModuleResponse, T> CompletableFuture<T> write(
            Caller caller, O operation, Class<R> response, BiFunction<R, Long, T> result) {
        try {
            return ModuleRequests.sendForResult(
                    readers.member,
                    stateMachine.command(caller, operation),
                    applied -> result.apply(
                            response.cast(ModuleRequests.accepted(applied.response())), applied.revision()));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(RequestErrors.of(e));
        }
    }

    /// Reads linearizably.
    public <T> CompletableFuture<T> read(Caller caller, ReadPermission permission, Function<KeyspaceView, T> read) {
        return read(caller, permission, Consistency.LINEARIZABLE, read);
    }

    public <T> CompletableFuture<T> read(
            Caller caller, ReadPermission permission, Consistency consistency, Function<KeyspaceView, T> read) {
        return read(caller, permission, consistency, CallMemory.current().claimRequest(), read);
    }

    private <T> CompletableFuture<T> read(
            Caller caller,
            ReadPermission permission,
            Consistency consistency,
            long bytes,
            Function<KeyspaceView, T> read) {
        var result = new CompletableFuture<T>();
        Function<KeyspaceView, T> allowed = keys -> {
            require(caller, permission);
            return read.apply(keys);
        };
        await(consistency, () -> attempt(caller, isLong, bytes, allowed, result), result::completeExceptionally);
        return result;
    }

    private <T> void attempt(
            Caller caller, boolean asLong, long bytes, Function<KeyspaceView, T> read, CompletableFuture<T> result) {
        Runnable task = () -> {
            try {
                result.complete(readNow(keys -> read.apply(keys.charging(StateReaders.budget(asLong)))));
            } catch (RuntimeException e) {
                if (e instanceof WorkBudget.Exceeded && !asLong) {
                    attempt(caller, true, bytes, read, result);
                } else {
                    result.completeExceptionally(RequestErrors.of(e));
                }
            }
        };
        readers.read(caller, asLong, bytes, task, result::completeExceptionally);
    }

    /// Reads linearizably if that is possible. Otherwise this reads the member's own state, unless that is
    /// older than what the client knows: for data that clients need also while the cluster has no leader.
    ///
    /// @param knownRevision the greatest revision that the client has seen; 0 for none
    public <T> CompletableFuture<T> readEvenWithoutLeader(
            Caller caller, ReadPermission permission, long knownRevision, Function<KeyspaceView, T> read) {
        var mayBegin = new CompletableFuture<Void>();
        long bytes = CallMemory.current().claimRequest();
        await(Consistency.LINEARIZABLE, () -> mayBegin.complete(null), error -> {
            // A member that has just started may not know yet what it has told clients before.
            if (readers.member.isCaughtUp() && readers.revision() >= knownRevision) {
                mayBegin.complete(null);
            } else {
                mayBegin.completeExceptionally(error);
            }
        });
        return mayBegin.thenCompose(_ -> read(caller, permission, Consistency.SERIALIZABLE, bytes, read));
    }

    private void await(Consistency consistency, Runnable next, Consumer<RequestException> onFailure) {
        if (consistency == Consistency.SERIALIZABLE) {
            next.run();
            return;
        }
        readers.member.awaitLinearizable(outcome -> {
            if (outcome instanceof Outcome.Unavailable<StoreView> unavailable) {
                onFailure.accept(RequestErrors.of(unavailable.reason()));
            } else {
                next.run();
            }
        });
    }

    /// Reads this member's own state on this thread, and checks no permission: for metrics, and for what
    /// a subscription has reported.
    public <T> T readNow(Function<KeyspaceView, T> read) {
        return OwnState.read(readers.member, stateMachine.number(), read);
    }

    /// Returns whether a caller has a permission now.
    public boolean mayRead(Caller caller, ReadPermission permission) {
        return permission.check(readers.member.store().authorizer(), caller) == null;
    }

    /// @throws RequestException unless the caller has the permission now
    public void require(Caller caller, ReadPermission permission) {
        RequestErrors.throwIfFailed(permission.check(readers.member.store().authorizer(), caller));
    }

    /// Returns a permission that a caller loses with any change of its user or its roles: for a subscription
    /// to a list, which has no single permission because it leaves out what [#mayRead] refuses.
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

    /// For protocols that cannot tell their clients why a subscription has ended.
    ///
    /// @throws RequestException `RESOURCE_EXHAUSTED` unless the caller may have one more subscription
    public void requireWatch(Caller caller) {
        try (var counter = readers.userMeters.watchCounter()) {
            counter.add(caller);
        }
    }

    /// Passes on each change of a range, as long as the caller has the permission.
    ///
    /// @param from the first revision of interest: one more than that of the state which the caller has read
    /// @param onEnd is called if the subscription ends by itself, possibly during this call or another callback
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

    /// Reads a value, and again whenever it may have changed, as long as the caller has the permission.
    /// Values in between can be left out.
    ///
    /// @param consistency of the first value
    public <T> Subscription observe(
            Caller caller,
            ReadPermission permission,
            Consistency consistency,
            Function<KeyspaceView, Observed<T>> read,
            Observer<T> observer) {
        var subscription = new Subscription(readers, caller, permission, observer::ended);
        var observation = new RepeatedRead<>(readers, stateMachine.number(), isLong, subscription, read, observer);
        subscription.onResume(observation::wake);
        // A member that has not caught up could judge by permissions that are out of date.
        await(
                consistency,
                () -> {
                    readers.add(subscription);
                    observation.runSoon();
                },
                subscription::fail);
        return subscription;
    }

    /// Serves a streaming call with [#observe], linearizably. To be called within the call's handler.
    public <T> void stream(
            Caller caller,
            ReadPermission permission,
            Function<KeyspaceView, Observed<T>> read,
            StreamObserver<T> call) {
        var out = (ServerCallStreamObserver<T>) call;
        var subscription = new CompletableFuture<Subscription>();
        out.setOnCancelHandler(() -> Background.logFailure(subscription.thenAccept(Subscription::close)));
        // An interceptor can end the call, too: when this member has lost its leader.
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
