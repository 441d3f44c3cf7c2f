package io.althing.feature.coordination.service;

import static io.althing.feature.coordination.state.CoordinationTables.WAITS;

import io.althing.api.v1.AcquireRequest;
import io.althing.api.v1.AcquireResponse;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationReason;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.Revocations;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.auth.Caller;
import io.althing.store.command.Authorizer;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An Acquire call, which may have to wait in a queue. It watches only the row that is deleted when
/// its own claimant stops waiting, so that a release wakes only the next claimant.
///
/// When the call breaks off, the claimant stays in the queue: a client that lost its connection
/// must not lose its place. The claimant leaves the queue when its session ends.
final class AcquireCall {
    /// A claimant behind so many others is not served within the delay of [Member#writeDeferred].
    private static final int LONG_QUEUE = 16;

    private final Member member;
    private final StateWaits waits;
    private final Revocations revocations;
    private final Caller caller = AuthenticationInterceptor.currentCaller();
    private final CoordinationRequest.Acquire acquire;
    private final WaitingCall<AcquireResponse> call;

    /// A negative value waits without limit.
    private final long waitMillis;

    AcquireCall(ProtocolContext context, AcquireRequest request, StreamObserver<AcquireResponse> call) {
        this.member = context.member();
        this.revocations = context.revocations();
        this.waits = new StateWaits(context);
        this.acquire = ResourceMessages.acquire(request);
        this.waitMillis = request.getWaitMillis();
        this.call = context.waitingCalls().movable(call, member.metrics().claimWaits);
    }

    void start() {
        Command command = CoordinationModule.MACHINE.command(caller, acquire);
        var reply = UnaryResponses.onSuccess(call, result -> onResult((CommandResult.ModuleResult) result));
        if (new CoordinationQueries(member.store().keys(CoordinationModule.NUMBER))
                .mustWaitBehind(acquire, LONG_QUEUE)) {
            member.writeDeferred(command, reply);
        } else {
            member.write(command, reply);
        }
    }

    private void onResult(CommandResult.ModuleResult result) {
        if (!(result.response() instanceof CoordinationResponse.Waiting)) {
            respond(result.response(), result.revision());
            return;
        }
        KeyspaceView keys = member.store().keys(CoordinationModule.NUMBER);
        if (checkOutcome(keys)) {
            waits.follow(
                    call,
                    KeyRange.single(WAITS.bytesOf(acquire.ownerId())),
                    keys.revision(),
                    () -> revocations.guard(caller, this::checkPermission, this::revoke),
                    this::checkOutcome);
            call.setTimeout(waitMillis, this::onTimeout);
        }
    }

    /// Responds unless the claimant still waits, and returns whether it does.
    private boolean checkOutcome(KeyspaceView keys) {
        ModuleResponse outcome = new CoordinationQueries(keys).outcome(acquire);
        if (outcome instanceof CoordinationResponse.Waiting) {
            return true;
        }
        if (checkPermission(Authorizer.forReads(member.store().auth()), caller) instanceof Failure failure) {
            revoke(failure);
        } else {
            respond(outcome, keys.revision());
        }
        return false;
    }

    private @Nullable Failure checkPermission(Authorizer authorizer, Caller user) {
        return acquire.names().stream()
                .map(name -> authorizer.checkWrite(user, KeyRange.single(name)))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /// The caller may not cancel its request any more, which would block the queue. A call from before
    /// authentication was enabled keeps its place for its repetition.
    private void revoke(Failure failure) {
        if (failure != Failure.UNAUTHENTICATED) {
            var cancel =
                    new CoordinationRequest.Cancel(acquire.ownerId(), acquire.request(), acquire.resources(), true);
            member.write(CoordinationModule.MACHINE.command(ControllerContext.MEMBER, cancel), _ -> {});
        }
        call.onError(RequestErrors.revoked(failure));
    }

    private void onTimeout() {
        if (call.isOver()) {
            return;
        }
        var cancel = new CoordinationRequest.Cancel(acquire.ownerId(), acquire.request(), acquire.resources(), false);
        member.write(
                CoordinationModule.MACHINE.command(caller, cancel),
                UnaryResponses.onSuccess(call, result -> onResult((CommandResult.ModuleResult) result)));
    }

    private void respond(ModuleResponse outcome, long revision) {
        UnaryResponses.checked(call, () -> {
            AcquireResponse.Builder response = AcquireResponse.newBuilder().setRevision(revision);
            if (ModuleRequests.accepted(outcome) instanceof CoordinationResponse.Granted(var tokens)) {
                response.setAcquired(true).addAllTokens(tokens);
            } else if (outcome instanceof CoordinationResponse.Cancelled && waitMillis < 0) {
                // Its claimant has cancelled the request, or another member at which an earlier call with
                // it timed out. Only a call without time limit gets an error for that.
                throw CoordinationReason.CANCELLED.because(
                        "the request is not waiting any more: it was cancelled, or its claimant made another request");
            }
            call.onNext(response.build());
        });
    }
}
