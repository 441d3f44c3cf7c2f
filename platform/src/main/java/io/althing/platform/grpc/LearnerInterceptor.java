package io.althing.platform.grpc;

import io.althing.node.Member;
import io.althing.platform.error.RequestErrors;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/// Refuses most calls while this member is a learner (a member without a vote), so that clients try
/// another member. The [GrpcMethodPolicy] allows those that need no majority, such as status,
/// serializable reads and snapshots.
public record LearnerInterceptor(GrpcMethodPolicy policy, Member member) implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        if (!member.isLearner() || policy.isAllowedOnLearner(method)) {
            return next.startCall(call, headers);
        }
        if (policy.mayReadLocally(method)) {
            return new LocalReadsOnly<>(call, next.startCall(call, headers));
        }
        call.close(refusal(), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private static Status refusal() {
        return GrpcErrors.status(RequestErrors.notForLearners());
    }

    private final class LocalReadsOnly<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private boolean isRefused;

        LocalReadsOnly(ServerCall<Q, ?> call, ServerCall.Listener<Q> listener) {
            super(listener);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (policy.isLocalRead(message)) {
                super.onMessage(message);
            } else {
                isRefused = true;
                call.close(refusal(), new Metadata());
            }
        }

        @Override
        public void onHalfClose() {
            if (!isRefused) {
                super.onHalfClose();
            }
        }
    }
}
