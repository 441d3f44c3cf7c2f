package io.althing.platform.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/// A call that an interceptor can close at any time, even while its handler is sending from another
/// thread. After that, the handler's messages are dropped.
public class EndableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    @GuardedBy("this")
    private boolean isClosed;

    public EndableCall(ServerCall<Q, A> call) {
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
    public void close(Status status, Metadata trailers) {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
        }
        // Behind the JSON gateway, this tells the handler on the same thread. That may wait for a lock of the
        // handler, whose holder is about to send. So it must happen outside this call's lock.
        super.close(status, trailers);
    }

    /// Wraps a listener so that `release` runs when the call ends, whether it completes or is
    /// cancelled.
    public static <Q> ServerCall.Listener<Q> releasing(ServerCall.Listener<Q> listener, Runnable release) {
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onCancel() {
                release.run();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                release.run();
                super.onComplete();
            }
        };
    }
}
