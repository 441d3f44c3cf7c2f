package io.althing.platform.grpc;

import io.althing.node.WriteSource;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.inprocess.InProcessSocketAddress;

/// Tags the writes that a call's handler proposes with the call's connection; see [WriteSource].
public final class WriteSourceInterceptor implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        // All calls of a connection share this object, so it identifies the connection.
        Attributes connection = call.getAttributes();
        if (connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress) {
            // Do not tag calls from the in-process HTTP gateway. It has one connection for all of its clients, so
            // that connection identifies none of them.
            return next.startCall(call, headers);
        }
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                WriteSource.run(connection, () -> super.onMessage(message));
            }

            @Override
            public void onHalfClose() {
                WriteSource.run(connection, super::onHalfClose);
            }

            @Override
            public void onCancel() {
                WriteSource.run(connection, super::onCancel);
            }
        };
    }
}
