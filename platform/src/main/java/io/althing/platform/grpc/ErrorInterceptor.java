package io.althing.platform.grpc;

import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/// Lets a service end a call with `onError` and a [RequestException]. gRPC does not know that type,
/// and closes the call with `UNKNOWN` and the exception as the cause; this interceptor replaces that
/// status. It must be closer to the service than every interceptor that reads the status.
public final class ErrorInterceptor implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void close(Status status, Metadata trailers) {
                        RequestException error = RequestErrors.find(status.getCause());
                        if (error == null) {
                            super.close(status, trailers);
                        } else {
                            super.close(GrpcErrors.status(error), GrpcErrors.trailers(error));
                        }
                    }
                },
                headers);
    }
}
