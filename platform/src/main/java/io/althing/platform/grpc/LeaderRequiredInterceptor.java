package io.althing.platform.grpc;

import io.althing.platform.error.RequestErrors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/// Refuses calls with the metadata `hasleader: true`, and ends their open streams, once this member
/// has known no leader for three election timeouts. An election takes less time, and calls wait for
/// it. etcd's followers notice the loss later, with the same effect.
public final class LeaderRequiredInterceptor implements ServerInterceptor {
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final LeaderLossMonitor leaderLossMonitor;

    public LeaderRequiredInterceptor(LeaderLossMonitor leaderLossMonitor) {
        this.leaderLossMonitor = leaderLossMonitor;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!"true".equals(headers.get(HAS_LEADER))) {
            return next.startCall(call, headers);
        }
        if (leaderLossMonitor.isLeaderLost()) {
            call.close(noLeader(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        if (call.getMethodDescriptor().getType() == MethodType.UNARY) {
            return next.startCall(call, headers);
        }
        EndableCall<Q, A> endable = new EndableCall<>(call);
        ServerCall.Listener<Q> listener = next.startCall(endable, headers);
        Runnable end = () -> endable.close(noLeader(), new Metadata());
        leaderLossMonitor.addListener(end);
        return EndableCall.releasing(listener, () -> leaderLossMonitor.removeListener(end));
    }

    private static Status noLeader() {
        return GrpcErrors.status(RequestErrors.noLeader());
    }
}
