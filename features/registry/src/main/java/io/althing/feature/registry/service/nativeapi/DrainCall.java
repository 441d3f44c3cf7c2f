package io.althing.feature.registry.service.nativeapi;

import io.althing.api.v1.DrainInstanceResponse;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.ArrivalOrder;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.Observed;
import io.althing.platform.read.Observer;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.auth.Caller;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Consumer;

/// Serves a `Drain` call. It waits until every member has confirmed that its subscribers know that
/// the instance is draining.
final class DrainCall implements Observer<List<Long>> {
    private final Member member;
    private final ArrivalOrder order;
    private final StateAccess<RegistryRequest> registry;
    private final InstanceId id;
    private final WaitingCall<DrainInstanceResponse> call;

    /// Must be called from the gRPC handler of the call.
    DrainCall(ProtocolContext context, InstanceId id, StreamObserver<DrainInstanceResponse> call) {
        this.member = context.member();
        this.registry = context.access(RegistryModule.MACHINE);
        this.order = context.arrivalOrder();
        this.id = id;
        this.call = context.waitingCalls().movable(call, member.metrics().conditionWaits);
    }

    /// Starts waiting for the confirmations. Call this once the instance's state is `DRAINING`.
    ///
    /// @param waitMillis the time limit; 0 responds at once
    void start(Caller caller, long waitMillis) {
        readMissing(caller, missing -> await(caller, waitMillis, missing));
    }

    private void readMissing(Caller caller, Consumer<List<Long>> next) {
        order.afterRead(
                this,
                caller,
                () -> registry.readNow(this::missing),
                missing -> UnaryResponses.checked(call, () -> next.accept(missing)),
                call::onError);
    }

    private void await(Caller caller, long waitMillis, List<Long> missing) {
        if (waitMillis <= 0 || missing.isEmpty()) {
            respond(missing);
            return;
        }
        call.hold(() -> registry.observe(
                caller,
                ReadPermission.ANY_USER,
                Consistency.SERIALIZABLE,
                keys -> Observed.of(missing(keys), RegistryView.changesOfDrain(id)),
                this)::close);
        call.setTimeout(waitMillis, () -> readMissing(caller, this::respond));
    }

    @Override
    public void next(List<Long> missing) {
        if (missing.isEmpty()) {
            respond(missing);
        }
    }

    @Override
    public void ended(RequestException error) {
        call.onError(error);
    }

    private List<Long> missing(KeyspaceView keys) {
        List<Long> confirmed = new RegistryView(keys).drainConfirmations(id);
        return member.members().stream()
                .map(Member.MemberView::id)
                .filter(each -> !confirmed.contains(each))
                .toList();
    }

    private void respond(List<Long> missing) {
        call.onNext(DrainInstanceResponse.newBuilder()
                .setConfirmed(missing.isEmpty())
                .addAllMissingMembers(missing)
                .build());
    }
}
