package io.althing.platform.activity;

import com.google.protobuf.ByteString;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.GrpcMethodPolicy;
import io.althing.platform.grpc.GrpcMethodPolicy.RequestKey;
import io.althing.store.data.Bytes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/// Times unary gRPC calls for [SlowRequests], and samples their keys for [HotKeys]. It never looks
/// at values. Streams and calls that wait on purpose are not measured.
public record ActivityInterceptor(GrpcMethodPolicy policy, SlowRequests slow, HotKeys hot, InstantSource clock)
        implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var method = call.getMethodDescriptor();
        if (method.getType() != MethodType.UNARY || policy.isBlocking(method.getFullMethodName())) {
            return next.startCall(call, headers);
        }
        var timedCall = new TimedCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(timedCall, headers)) {
            @Override
            public void onMessage(Q message) {
                timedCall.received(message);
                super.onMessage(message);
            }
        };
    }

    private final class TimedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final long beganNanos = System.nanoTime();
        private final @Nullable String user =
                AuthenticationInterceptor.currentCaller().user();
        private ByteString key = ByteString.EMPTY;
        private boolean isPrefix;

        TimedCall(ServerCall<Q, A> call) {
            super(call);
        }

        void received(Q message) {
            RequestKey request = policy.keyOf(message);
            if (request == null) {
                return;
            }
            key = request.key();
            isPrefix = request.isPrefix();
            if (HotKeys.isSampled() && !key.isEmpty()) {
                hot.count(key.toByteArray(), request.isWrite(), beganNanos);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            super.close(status, trailers);
            long tookNanos = System.nanoTime() - beganNanos;
            if (tookNanos >= slow.slowNanos()) {
                slow.add(slow(status, tookNanos));
            }
        }

        private SlowRequests.Entry slow(Status status, long tookNanos) {
            boolean isCut = key.size() > SlowRequests.KEY_BYTES_MAX;
            ByteString shown = isCut ? key.substring(0, SlowRequests.KEY_BYTES_MAX) : key;
            return new SlowRequests.Entry(
                    getMethodDescriptor().getFullMethodName(),
                    Bytes.wrap(shown.toByteArray()),
                    isPrefix || isCut,
                    user == null ? "" : user,
                    clock.millis(),
                    beganNanos,
                    tookNanos,
                    status.getCode().name());
        }
    }
}
