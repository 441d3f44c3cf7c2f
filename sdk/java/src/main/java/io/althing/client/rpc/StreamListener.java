package io.althing.client.rpc;

import io.grpc.ClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Holds back the end of a stream until its owner knows the stream. gRPC ends a call to a member that has
/// refused a connection while the call starts: the owner would then keep a stream that has ended.
///
/// @param <A> type of the messages received
final class StreamListener<A> extends SimpleForwardingClientCallListener<A> {
    private static final Runnable KNOWN = () -> {};

    /// Null at first; then [#KNOWN], or the end if that came first.
    private final AtomicReference<@Nullable Runnable> first = new AtomicReference<>();

    StreamListener(ClientCall.Listener<A> owner) {
        super(owner);
    }

    /// The owner has the stream now.
    void known() {
        Runnable end = first.getAndSet(KNOWN);
        if (end != null) {
            end.run();
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        Runnable end = () -> delegate().onClose(status, trailers);
        if (!first.compareAndSet(null, end)) {
            end.run();
        }
    }
}
