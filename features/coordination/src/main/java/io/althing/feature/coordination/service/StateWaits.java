package io.althing.feature.coordination.service;

import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Lets unary calls wait until the replicated state fulfils a condition. The condition is checked
/// on the thread that applies the log. Another thread would take longer to wake up, and could miss
/// a short-lived state.
final class StateWaits {
    private final ProtocolContext context;
    private final StateAccess<CoordinationRequest> access;

    StateWaits(ProtocolContext context) {
        this.context = context;
        this.access = context.access(CoordinationModule.MACHINE);
    }

    /// Calls `check` with the latest state whenever the range may have changed, until the call
    /// ends.
    ///
    /// @param after the revision up to which the caller already knows the range
    /// @param guard starts monitoring the caller's permission, and returns an action that stops the
    ///     monitoring
    void follow(
            WaitingCall<?> call, KeyRange range, long after, Supplier<Runnable> guard, Consumer<KeyspaceView> check) {
        call.hold(() -> {
            var feed = feed(call, range, after, check);
            Runnable endGuard = guard.get();
            return () -> {
                endGuard.run();
                feed.close();
            };
        });
    }

    /// Does the same as [#follow], and also counts the call among its user's watches.
    private void watch(
            Caller caller,
            WaitingCall<?> call,
            KeyRange range,
            long after,
            Supplier<Runnable> guard,
            Consumer<KeyspaceView> check) {
        UnaryResponses.checked(
                call,
                () -> call.hold(() -> {
                    var counter = context.userMeters().watchCounter();
                    counter.add(caller);
                    var feed = feed(call, range, after, check);
                    Runnable endGuard = guard.get();
                    return () -> {
                        endGuard.run();
                        feed.close();
                        counter.close();
                    };
                }));
    }

    private ChangeFeed feed(WaitingCall<?> call, KeyRange range, long after, Consumer<KeyspaceView> check) {
        Member member = context.member();
        var listener = ChangeFeed.waking(
                () -> UnaryResponses.checked(
                        call,
                        () -> access.readNow(keys -> {
                            check.accept(keys);
                            return true;
                        })),
                () -> member.store().revision());
        var executor = context.waitingCalls().callbackExecutor();
        return new ChangeFeed(member.store().watches(CoordinationModule.NUMBER), executor, range, after + 1, listener);
    }

    /// Serves a read-only call that waits until a condition holds or its time limit is reached.
    ///
    /// @param name the name that the caller must be allowed to read
    /// @param range the keys on which the condition depends
    /// @param waitMillis the time limit; 0 responds at once, and a negative value means no limit
    /// @param response builds the response from a state, whether or not the condition holds in it
    /// @param isReached tests whether the condition holds in a response
    <A> void await(
            Bytes name,
            KeyRange range,
            long waitMillis,
            Function<KeyspaceView, A> response,
            Predicate<A> isReached,
            StreamObserver<A> observer) {
        record First<T>(T response, long revision) {}
        Caller caller = AuthenticationInterceptor.currentCaller();
        var permission = ReadPermission.of(PermissionSpace.COORDINATION, name);
        var call = context.waitingCalls().movable(observer, context.member().metrics().conditionWaits);
        Supplier<Runnable> guard = () -> context.revocations()
                .guard(caller, permission, failure -> call.onError(RequestErrors.revoked(failure)));
        Consumer<A> respond = last -> UnaryResponses.checked(call, () -> {
            access.require(caller, permission);
            call.onNext(last);
        });
        Background.logFailure(access.read(
                        caller, permission, keys -> new First<>(response.apply(keys), keys.revision()))
                .whenComplete((first, failure) -> {
                    if (failure != null) {
                        call.onError(RequestErrors.of(failure));
                    } else if (waitMillis == 0 || isReached.test(first.response)) {
                        call.onNext(first.response);
                    } else {
                        watch(caller, call, range, first.revision, guard, keys -> {
                            A now = response.apply(keys);
                            if (isReached.test(now)) {
                                respond.accept(now);
                            }
                        });
                        call.setTimeout(
                                waitMillis,
                                () -> context.arrivalOrder()
                                        .afterRead(
                                                call, caller, () -> access.readNow(response), respond, call::onError));
                    }
                }));
    }
}
