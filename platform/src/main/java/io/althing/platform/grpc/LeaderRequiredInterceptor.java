package io.althing.platform.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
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
        return new Guarded<>(endable, next.startCall(endable, headers));
    }

    private static Status noLeader() {
        return GrpcErrors.noLeader().getStatus();
    }

    /// A call that can end while its handler writes to it: later messages of the handler are
    /// dropped. The lock guards the end against a write in progress.
    private static final class EndableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private boolean isClosed;

        EndableCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!isClosed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!isClosed) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!isClosed) {
                isClosed = true;
                super.close(status, trailers);
            }
        }
    }

    /// Removed at the end of the call, whatever ended it.
    private final class Guarded<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Runnable end;

        Guarded(EndableCall<?, ?> call, ServerCall.Listener<Q> listener) {
            super(listener);
            this.end = () -> call.close(noLeader(), new Metadata());
            leaderLossMonitor.addListener(end);
        }

        @Override
        public void onCancel() {
            leaderLossMonitor.removeListener(end);
            super.onCancel();
        }

        @Override
        public void onComplete() {
            leaderLossMonitor.removeListener(end);
            super.onComplete();
        }
    }
}
