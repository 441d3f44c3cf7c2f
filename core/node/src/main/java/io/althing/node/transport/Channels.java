package io.althing.node.transport;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.EncoderException;
import io.netty.util.concurrent.Future;
import java.lang.System.Logger.Level;

/// Operations on Netty's channels whose result no caller waits for. Netty reports a failed write only
/// to the write's future, so without a listener a message that cannot be encoded would vanish.
public final class Channels {
    private static final System.Logger LOG = System.getLogger(Channels.class.getName());

    private Channels() {}

    /// Closes a channel without waiting. It adds no listener, because Netty logs an error for a
    /// listener whose event loop has stopped, as it may have when a member stops.
    @SuppressWarnings("FutureReturnValueIgnored") // A close can fail only because the connection has ended.
    public static void close(ChannelOutboundInvoker channel) {
        channel.close();
    }

    /// Logs the failure of an operation. A message that cannot be encoded is a bug, and is logged as
    /// a warning. Other failures mean that the connection has ended, and have level DEBUG.
    public static void logFailure(Future<?> operation) {
        // A void promise accepts no listener. It reports a failure to the pipeline's `exceptionCaught`.
        if (operation instanceof ChannelFuture future && future.isVoid()) {
            return;
        }
        // An operation on a stopped event loop fails at once, and that loop can run no listener.
        if (operation.isDone()) {
            log(operation);
        } else {
            operation.addListener(Channels::log);
        }
    }

    /// Writes a message, and reports the outcome to the given promise.
    @SuppressWarnings("FutureReturnValueIgnored") // The returned future is the promise.
    public static void write(ChannelOutboundInvoker channel, Object message, ChannelPromise promise) {
        channel.write(message, promise);
    }

    private static void log(Future<?> operation) {
        Throwable failure = operation.cause();
        if (failure != null) {
            boolean isBug = failure instanceof EncoderException || failure instanceof UnsupportedOperationException;
            LOG.log(isBug ? Level.WARNING : Level.DEBUG, "event=channel_failure", failure);
        }
    }
}
