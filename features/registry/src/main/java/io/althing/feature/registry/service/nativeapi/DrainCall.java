package io.althing.feature.registry.service.nativeapi;

import io.althing.api.v1.DrainInstanceResponse;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.node.Member;
import io.althing.platform.waiting.WaitingCall;
import io.althing.platform.waiting.WaitingCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;

/// Waits until all members have confirmed that their subscribers know that an instance is draining.
final class DrainCall {
    private final Member member;
    private final InstanceId id;
    private final WaitingCall<DrainInstanceResponse> call;

    /// To be created within the call's handler.
    DrainCall(Member member, WaitingCalls waitingCalls, InstanceId id, StreamObserver<DrainInstanceResponse> call) {
        this.member = member;
        this.id = id;
        this.call = waitingCalls.movable(call, member.metrics().conditionWaits);
    }

    /// To be called once the instance is draining.
    ///
    /// @param waitMillis 0 does not wait
    void start(long waitMillis) {
        if (waitMillis <= 0 || missing().isEmpty()) {
            respond();
            return;
        }
        follow();
        call.setTimeout(waitMillis, this::respond);
    }

    private void follow() {
        long from = member.store().keys(RegistryModule.NUMBER).revision() + 1;
        call.follow(member.store().watches(RegistryModule.NUMBER), RegistryView.changesOfDrain(id), from, _ -> check());
        check();
    }

    private void check() {
        if (missing().isEmpty()) {
            respond();
        }
    }

    private List<Long> missing() {
        var confirmed = new RegistryView(member.store().keys(RegistryModule.NUMBER)).drainConfirmations(id);
        return member.members().stream()
                .map(Member.MemberView::id)
                .filter(each -> !confirmed.contains(each))
                .toList();
    }

    private void respond() {
        List<Long> missing = missing();
        call.onNext(DrainInstanceResponse.newBuilder()
                .setConfirmed(missing.isEmpty())
                .addAllMissingMembers(missing)
                .build());
    }
}
