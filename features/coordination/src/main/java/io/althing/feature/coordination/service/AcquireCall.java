package io.althing.feature.coordination.service;

import io.althing.api.v1.AcquireResponse;
import io.althing.feature.coordination.state.CoordinationKeys;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.node.Member;
import io.althing.platform.waiting.WaitingCall;
import io.althing.platform.waiting.WaitingCalls;
import io.althing.store.auth.Caller;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.grpc.stub.StreamObserver;

/// An Acquire call, which may have to wait in a queue. It watches only the key that is deleted when
/// its own claimant stops waiting, so that a release wakes only the next claimant.
///
/// When the call breaks off, the claimant stays in the queue: a client that lost its connection
/// must not lose its place. The claimant leaves the queue when its session ends.
final class AcquireCall {
    /// A claimant behind so many others is not served within the delay of [Member#writeDeferred].
    private static final int LONG_QUEUE = 16;

    private final Member member;
    private final CoordinationCalls calls;
    private final Caller caller;
    private final CoordinationRequest.Acquire acquire;
    private final WaitingCall<AcquireResponse> call;
    private final long waitMillis;

    /// @param waitMillis a negative value waits without limit
    AcquireCall(
            Member member,
            WaitingCalls waitingCalls,
            Caller caller,
            CoordinationRequest.Acquire acquire,
            long waitMillis,
            StreamObserver<AcquireResponse> call) {
        this.waitMillis = waitMillis;
        this.member = member;
        this.calls = new CoordinationCalls(member);
        this.caller = caller;
        this.acquire = acquire;
        this.call = waitingCalls.movable(call, member.metrics().claimWaits);
    }

    void start() {
        if (new CoordinationQueries(member.store().keys(CoordinationModule.NUMBER))
                .mustWaitBehind(acquire, LONG_QUEUE)) {
            calls.submitQueued(caller, acquire, call, this::onResponse);
        } else {
            calls.submit(caller, acquire, call, this::onResponse);
        }
    }

    private void onResponse(CoordinationResponse result, long revision) {
        if (result instanceof CoordinationResponse.Waiting) {
            checkOutcome(false);
            call.setTimeout(waitMillis, this::onTimeout);
        } else if (result instanceof CoordinationResponse.Cancelled) {
            cancelled(result, revision);
        } else {
            respond(result, revision);
        }
    }

    /// The request was cancelled by its claimant, or by another member at which an earlier call
    /// with this request timed out. Only a call without time limit gets an error for it.
    private void cancelled(CoordinationResponse result, long revision) {
        if (waitMillis < 0) {
            call.onError(CoordinationErrors.cancelled());
        } else {
            respond(result, revision);
        }
    }

    /// @param after the revision up to which the outcome is known
    private void follow(long after) {
        call.follow(
                member.store().watches(CoordinationModule.NUMBER),
                KeyRange.single(CoordinationKeys.wait(acquire.ownerId())),
                after + 1,
                this::onEvents);
    }

    /// The claimant stopped waiting, or events were compacted: both need a look at the state.
    private void onEvents(PollResult result) {
        checkOutcome(!(result instanceof PollResult.Compacted));
    }

    /// @param isFollowed whether later changes are watched already
    private void checkOutcome(boolean isFollowed) {
        KeyspaceView keys = member.store().keys(CoordinationModule.NUMBER);
        switch (new CoordinationQueries(keys).outcome(acquire)) {
            case CoordinationResponse.Waiting _ -> {
                if (!isFollowed) {
                    follow(keys.revision());
                }
            }
            case CoordinationResponse.Granted granted -> respond(granted, keys.revision());
            case CoordinationResponse.Rejected rejected -> call.onError(CoordinationErrors.of(rejected));
            case CoordinationResponse.Cancelled cancelled -> cancelled(cancelled, keys.revision());
            case CoordinationResponse.Busy _,
                    CoordinationResponse.Released _,
                    CoordinationResponse.Done _,
                    CoordinationResponse.CounterChanged _,
                    CoordinationResponse.WorkerNumberGranted _,
                    CoordinationResponse.PermitsTaken _ ->
                throw new IllegalStateException("not the outcome of a request to acquire");
        }
    }

    private void onTimeout() {
        if (call.isOver()) {
            return;
        }
        var cancel = new CoordinationRequest.Cancel(acquire.ownerId(), acquire.request(), acquire.resources(), false);
        calls.submit(caller, cancel, call, this::respond);
    }

    private void respond(CoordinationResponse result, long revision) {
        AcquireResponse.Builder response = AcquireResponse.newBuilder().setRevision(revision);
        if (result instanceof CoordinationResponse.Granted(var tokens)) {
            response.setAcquired(true).addAllTokens(tokens);
        }
        call.onNext(response.build());
    }
}
