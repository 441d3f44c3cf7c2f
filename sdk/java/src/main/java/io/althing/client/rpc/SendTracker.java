package io.althing.client.rpc;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/// Records whether any byte of a call may have been sent to a server. Only then can the call have
/// had an effect: a call that waits for a connection has sent nothing.
final class SendTracker extends ClientStreamTracer.Factory {
    private volatile boolean isSent;

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        // A new attempt starts as unsent, because gRPC repeats a call by itself only if the server has confirmed
        // that it did not process the call.
        isSent = false;
        return new ClientStreamTracer() {
            @Override
            public void streamCreated(Attributes transport, Metadata ignored) {
                isSent = true;
            }
        };
    }

    boolean isSent() {
        return isSent;
    }
}
