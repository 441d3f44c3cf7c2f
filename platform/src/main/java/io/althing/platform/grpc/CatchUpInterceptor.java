package io.althing.platform.grpc;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.condition.ApplyHealth;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.waiting.ClientGate;
import io.althing.store.StoreView;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Delays calls until this member has caught up, which means that it has applied everything that
/// was committed when it started. Until then, its data and permissions may be older than what
/// clients have already seen. If no leader appears within the request timeout, the call fails.
///
/// In a new cluster, calls also wait until the cluster accepts requests to state machine modules.
///
/// @param modulesReady completes when the cluster accepts requests to state machine modules
/// @param gate delays calls further, until the member has finished its start
public record CatchUpInterceptor(
        GrpcMethodPolicy policy, Member member, CompletableFuture<Void> modulesReady, ClientGate gate)
        implements ServerInterceptor {
    private static final Duration GATE_WAIT = Duration.ofSeconds(7);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        boolean isReady = modulesReady.isDone() || policy.isAllowedBeforeModules(method);
        if (isReady && member.isCaughtUp() && gate.isOpen() || policy.isAllowedBeforeCatchUp(method)) {
            return next.startCall(call, headers);
        }
        ApplyHealth health = member.condition().apply();
        if (!health.blockedCommand.isEmpty() && policy.isAllowedWhileBlocked(method)) {
            return next.startCall(call, headers);
        }
        if (health.isHeld) {
            call.close(GrpcErrors.status(ErrorKind.UNAVAILABLE.because(health.whyBlocked())), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        var deferred = new DeferredCall<>(call, headers, next);
        CompletableFuture<Void> ready = isReady ? CompletableFuture.completedFuture(null) : modulesReady;
        Background.logFailure(ready.thenRun(() -> member.awaitLinearizable(outcome -> {
            switch (outcome) {
                case Outcome.Unavailable<StoreView> unavailable ->
                    deferred.refuse(GrpcErrors.status(RequestErrors.of(unavailable)));
                case Outcome.Answered<StoreView> _ -> startBehindGate(deferred);
            }
        })));
        return deferred;
    }

    private void startBehindGate(DeferredCall<?, ?> deferred) {
        Background.logFailure(gate.openedOrAfter(GATE_WAIT).thenRun(() -> {
            String reason = gate.whyClosed();
            if (reason.isEmpty()) {
                deferred.start();
            } else {
                deferred.refuse(GrpcErrors.status(ErrorKind.UNAVAILABLE.because(reason)));
            }
        }));
    }
}
