package io.althing.client.rpc;

import io.grpc.ClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Delays a stream's `onClose` until the owner has received the stream object. If a member has
/// refused the connection, gRPC closes the call while it is still starting. Without the delay, the
/// owner would then store a stream that has already ended.
///
/// @param <A> the type of the received messages
final class StreamListener<A> extends SimpleForwardingClientCallListener<A> {
    @SuppressWarnings("UnnecessaryLambda") // One named instance stands for no action.
    private static final Runnable KNOWN = () -> {};

    /// Records which event came first: null if none yet, [#KNOWN] if the owner has the stream, or
    /// else the delayed `onClose`.
    private final AtomicReference<@Nullable Runnable> first = new AtomicReference<>();

    StreamListener(ClientCall.Listener<A> owner) {
        super(owner);
    }

    /// Records that the owner has received the stream, and delivers a delayed `onClose`.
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
