package io.althing.platform.grpc;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.store.StoreView;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Delays calls until this member has applied what was committed when it started. Before that, its
/// data and permissions may be older than what clients have seen. Without a leader a call ends with
/// that error after the timeout of a request. In a new cluster, calls also wait until it accepts requests
/// to state machine modules.
public final class CatchUpInterceptor implements ServerInterceptor {
    private final GrpcMethodPolicy policy;
    private final Member member;
    private final CompletableFuture<Void> modulesReady;

    /// @param modulesReady completes when the cluster accepts requests to state machine modules
    public CatchUpInterceptor(GrpcMethodPolicy policy, Member member, CompletableFuture<Void> modulesReady) {
        this.policy = policy;
        this.member = member;
        this.modulesReady = modulesReady;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        boolean isReady = modulesReady.isDone() || policy.isAllowedBeforeModules(method);
        if (isReady && member.isCaughtUp() || policy.isAllowedBeforeCatchUp(method)) {
            return next.startCall(call, headers);
        }
        BufferedListener<Q> bufferedListener = new BufferedListener<>();
        Context context = Context.current();
        CompletableFuture<Void> ready = isReady ? CompletableFuture.completedFuture(null) : modulesReady;
        ready.thenRun(() -> member.awaitLinearizable(
                outcome -> context.run(() -> bufferedListener.begin(begin(outcome, call, headers, next)))));
        return bufferedListener;
    }

    private static <Q, A> ServerCall.Listener<Q> begin(
            Outcome<StoreView> outcome, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Status refusal;
        switch (outcome) {
            case Outcome.Unavailable<StoreView> unavailable ->
                refusal = GrpcErrors.of(unavailable).getStatus();
            case Outcome.Answered<StoreView> _ -> {
                try {
                    return next.startCall(call, headers);
                } catch (RuntimeException e) {
                    // As gRPC's server does, which calls this otherwise.
                    refusal = Status.UNKNOWN.withCause(e);
                }
            }
        }
        call.close(refusal, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /// Stores the events of a call until its handler has started.
    private static final class BufferedListener<Q> extends ServerCall.Listener<Q> {
        private final List<Consumer<ServerCall.Listener<Q>>> events = new ArrayList<>();
        private ServerCall.@Nullable Listener<Q> handler;

        synchronized void begin(ServerCall.Listener<Q> started) {
            handler = started;
            events.forEach(event -> event.accept(started));
            events.clear();
        }

        private synchronized void pass(Consumer<ServerCall.Listener<Q>> event) {
            if (handler == null) {
                events.add(event);
            } else {
                event.accept(handler);
            }
        }

        @Override
        public void onMessage(Q message) {
            pass(each -> each.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            pass(ServerCall.Listener::onHalfClose);
        }

        @Override
        public void onCancel() {
            pass(ServerCall.Listener::onCancel);
        }

        @Override
        public void onComplete() {
            pass(ServerCall.Listener::onComplete);
        }

        @Override
        public void onReady() {
            pass(ServerCall.Listener::onReady);
        }
    }
}
