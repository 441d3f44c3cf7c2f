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
import io.althing.platform.read.CacheFirstReads;
import io.althing.platform.read.OwnState;
import io.althing.platform.read.Revocations;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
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

/// Serves one `Acquire` call, which may have to wait in a queue. The call watches only the row of
/// its own waiting request, so a release wakes only the next claimant.
///
/// If the call is interrupted, the claimant stays in the queue, because a client that lost its
/// connection must not lose its place. The claimant leaves the queue when its session ends.
final class AcquireCall {
    /// A request that will wait behind at least this many others is sent with
    /// [Member#writeDeferred]. Its turn will not come within the delay that this adds.
    private static final int LONG_QUEUE = 16;

    private final Member member;
    private final StateWaits waits;
    private final Revocations revocations;
    private final Caller caller = AuthenticationInterceptor.currentCaller();
    private final CoordinationRequest.Acquire acquire;
    private final WaitingCall<AcquireResponse> call;

    /// How long the call waits for the resources. A negative value means no limit.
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
        // A long queue is in use, so it is cached.
        Boolean mustWait = CacheFirstReads.ifCached(
                () -> new CoordinationQueries(member.store().keys(CoordinationModule.NUMBER))
                        .mustWaitBehind(acquire, LONG_QUEUE));
        if (Boolean.TRUE.equals(mustWait)) {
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
        UnaryResponses.checked(call, () -> OwnState.read(member, CoordinationModule.NUMBER, this::awaitOutcome));
    }

    /// Sends the response, or starts to wait for it. Returns true if the request is still waiting.
    private boolean awaitOutcome(KeyspaceView keys) {
        boolean isWaiting = checkOutcome(keys);
        if (isWaiting) {
            waits.follow(
                    call,
                    KeyRange.single(WAITS.bytesOf(acquire.ownerId())),
                    keys.revision(),
                    () -> revocations.guard(caller, this::checkPermission, this::revoke),
                    this::checkOutcome);
            call.setTimeout(waitMillis, this::onTimeout);
        }
        return isWaiting;
    }

    /// Sends the response if the request has been granted or cancelled, or its session has ended.
    /// Returns true if the request is still waiting.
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
                .map(name -> authorizer.checkWrite(user, PermissionSpace.COORDINATION, KeyRange.single(name)))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /// Fails the call because its caller has lost the permission, and cancels the waiting request.
    /// The caller can no longer cancel it, so it would block the queue. The exception is a call
    /// from before authentication was enabled: it keeps its place, so that the client can log in
    /// and retry.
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
                // The request was cancelled by its claimant, or by another member on which an earlier call with the
                // same request timed out. This is an error only for a call without a time limit.
                throw CoordinationReason.CANCELLED.because(
                        "the request is not waiting any more: it was cancelled, or its claimant made another request");
            }
            call.onNext(response.build());
        });
    }
}
