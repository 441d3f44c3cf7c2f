package io.althing.platform.grpc;

import io.althing.platform.error.RequestErrors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/// Implements etcd's metadata `hasleader: true`, with which a client requires a leader. Once this
/// member has had no leader for three election timeouts, it refuses such calls and ends their open
/// streams. During a normal election, which is shorter, calls wait instead. In etcd they wait too,
/// because its followers notice the loss later.
public record LeaderRequiredInterceptor(LeaderLossMonitor leaderLossMonitor) implements ServerInterceptor {
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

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
