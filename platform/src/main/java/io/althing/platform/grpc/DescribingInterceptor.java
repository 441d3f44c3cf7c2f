package io.althing.platform.grpc;

import io.althing.platform.activity.RequestActivity;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.function.Supplier;

/// Lets a protocol's [GrpcMethodPolicy] report the names of each request that a client sends as the
/// only message of its call. A service that receives a stream must report the names itself.
///
/// @param current returns the activity of the call that the current thread handles
public record DescribingInterceptor(GrpcMethodPolicy policy, Supplier<RequestActivity> current)
        implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        if (!method.getType().clientSendsOneMessage()) {
            return next.startCall(call, headers);
        }
        RequestActivity activity = current.get();
        if (policy.isBlocking(method.getFullMethodName())) {
            activity.waits();
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                policy.describe(method.getFullMethodName(), message, activity);
                super.onMessage(message);
            }
        };
    }
}
