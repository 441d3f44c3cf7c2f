package io.althing.feature.coordination.service;

import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.node.Member;
import io.althing.platform.waiting.WaitingCall;
import io.althing.platform.waiting.WaitingCalls;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;
import java.util.function.Predicate;

/// A call that waits for a condition and changes nothing.
final class ConditionCall<A> {
    private final Member member;
    private final KeyRange keys;
    private final Predicate<KeyspaceView> condition;
    private final Function<KeyspaceView, A> response;
    private final WaitingCall<A> call;

    /// @param keys the range on which the condition depends
    /// @param response converts the state at the end, whether the condition holds or not
    ConditionCall(
            Member member,
            WaitingCalls waitingCalls,
            KeyRange keys,
            Predicate<KeyspaceView> condition,
            Function<KeyspaceView, A> response,
            StreamObserver<A> call) {
        this.member = member;
        this.keys = keys;
        this.condition = condition;
        this.response = response;
        this.call = waitingCalls.movable(call, member.metrics().conditionWaits);
    }

    /// Must be called after this member has caught up and the caller's permission was checked.
    ///
    /// @param waitMillis 0 does not wait, a negative value waits without limit
    void start(long waitMillis) {
        KeyspaceView now = member.store().keys(CoordinationModule.NUMBER);
        if (waitMillis == 0 || condition.test(now)) {
            finish(now);
            return;
        }
        follow(now.revision() + 1);
        call.setTimeout(waitMillis, () -> finish(member.store().keys(CoordinationModule.NUMBER)));
    }

    private void follow(long from) {
        call.follow(member.store().watches(CoordinationModule.NUMBER), keys, from, this::onEvents);
    }

    private void onEvents(PollResult result) {
        KeyspaceView now = member.store().keys(CoordinationModule.NUMBER);
        if (condition.test(now)) {
            finish(now);
        } else if (result instanceof PollResult.Compacted) {
            follow(now.revision() + 1);
        }
    }

    private void finish(KeyspaceView now) {
        call.onNext(response.apply(now));
    }
}
