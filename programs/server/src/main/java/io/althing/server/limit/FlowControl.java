package io.althing.server.limit;

import io.althing.node.transport.Channels;
import io.althing.platform.concurrent.Background;
import io.althing.store.data.Limit;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The first handler of every connection, whatever its protocol. It reads nothing from a client that
/// does not read, closes the connection if that lasts, and reports what the connection holds to
/// [ConnectionMemory]. Belongs to the connection's event loop, unless a method says otherwise.
public final class FlowControl extends ChannelDuplexHandler {
    @Limit(
            of = "time in which a client reads nothing of the responses that wait for it",
            unit = Limit.Unit.SECONDS,
            beyond = "the connection is closed")
    static final long STALL_SECONDS_MAX = 60;

    private static final long CHECK_SECONDS = 10;

    /// A client of HTTP/2 can pause single calls and still read its socket. It may do so for any time
    /// while less than this waits for it.
    private static final long PAUSED_CALLS_BYTES_MAX = 8 << 20;

    private static final long CLOSED = -1;

    private final ConnectionMemory memory;
    private final Channel channel;

    /// Bytes that have arrived, but are not passed on yet. No more are read while there are any.
    private final ArrayDeque<ByteBuf> delayed = new ArrayDeque<>(2);

    /// What [ConnectionMemory] counts for this connection, or [#CLOSED]. Another connection may close it.
    private final AtomicLong charged = new AtomicLong();

    private volatile long chargedSinceNanos;

    private int pieceBytes = Integer.MAX_VALUE;
    private boolean isPaused;
    private boolean countsReceived;

    private long receivedBytes;
    private long unsentBytes;
    private long queuedBytes;
    private long heldBytes;

    private @Nullable ScheduledFuture<?> check;
    private long stalledSeconds;
    private long position;

    FlowControl(ConnectionMemory memory, Channel channel) {
        this.memory = memory;
        this.channel = channel;
    }

    /// Returns the flow control of a connection that [ConnectionLimits] has admitted.
    public static FlowControl of(Channel channel) {
        return Objects.requireNonNull(channel.pipeline().get(FlowControl.class), "the connection is not admitted");
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        memory.add(this);
        channel.closeFuture().addListener(_ -> release());
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        while (!delayed.isEmpty()) {
            delayed.remove().release();
        }
        if (check != null) {
            check.cancel(false);
        }
    }

    /// Returns a handler for the place behind a protocol's decoder. From now on, bytes that arrive count
    /// until a message has passed that handler.
    public ChannelHandler messageCounter() {
        countsReceived = true;
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                hold(-messageEnded());
                context.fireChannelRead(message);
            }
        };
    }

    /// Passes bytes on in small pieces, so that few requests are decoded beyond a [#pause]. They count
    /// until [#messageEnded].
    void readInPieces(int bytes) {
        pieceBytes = bytes;
        countsReceived = true;
    }

    /// Returns the bytes that have arrived since the last message. They count as if [#hold] had got them.
    long messageEnded() {
        long bytes = receivedBytes;
        receivedBytes = 0;
        heldBytes += bytes;
        return bytes;
    }

    /// Counts memory that is held for this connection; a negative number gives it back.
    public void hold(long bytes) {
        heldBytes += bytes;
        account();
    }

    /// As [#hold]. Any thread.
    public void holdFromAnyThread(long bytes) {
        if (channel.eventLoop().inEventLoop()) {
            hold(bytes);
        } else if (!isClosed()) {
            channel.eventLoop().execute(() -> hold(bytes));
        }
    }

    /// Counts a long request also after the connection has closed, until its memory is freed.
    public void holdBeyondClose(long bytes, CompletableFuture<?> freed) {
        ChannelFutureListener abandon = _ -> memory.abandon(bytes, freed);
        channel.closeFuture().addListener(abandon);
        Background.logFailure(freed.thenRun(() -> channel.closeFuture().removeListener(abandon)));
    }

    /// Closes the connection if its long request does not fit beside those of [#holdBeyondClose].
    public void requireMemory() {
        memory.requireMemory(this);
    }

    /// Counts responses that wait in front of the socket; a negative number means that they have left.
    void queued(long bytes) {
        queuedBytes += bytes;
        if (bytes < 0) {
            stalledSeconds = 0;
        }
        account();
    }

    void pause() {
        isPaused = true;
    }

    void resume() {
        isPaused = false;
        passDelayed();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (isClosed()) {
            ReferenceCountUtil.release(message);
        } else if (message instanceof ByteBuf bytes) {
            delayed.add(bytes);
            pass(context, delayed.size() == 1 && channel.isWritable());
        } else {
            context.fireChannelRead(message);
        }
    }

    private void pass(ChannelHandlerContext context, boolean isReading) {
        while (isReading && !isPaused && !isClosed() && !delayed.isEmpty()) {
            ByteBuf next = delayed.peek();
            ByteBuf piece = next.readableBytes() > pieceBytes ? next.readRetainedSlice(pieceBytes) : delayed.remove();
            receivedBytes += countsReceived ? piece.readableBytes() : 0;
            context.fireChannelRead(piece);
        }
        if (!delayed.isEmpty()) {
            channel.config().setAutoRead(false);
        }
        account();
    }

    /// The channel may be full again by now. Its client has read, though, and must get its turn: a stream
    /// that fills the channel at once would otherwise keep all of its requests waiting.
    private void passDelayed() {
        ChannelHandlerContext context = channel.pipeline().context(this);
        if (context == null || delayed.isEmpty() || isPaused) {
            return;
        }
        // Before the protocol gets the bytes: it may stop reading for reasons of its own.
        channel.config().setAutoRead(true);
        pass(context, true);
        context.fireChannelReadComplete();
        if (channel.config().isAutoRead()) {
            read(context);
        }
    }

    /// Decoders ask for more bytes by themselves when a message is not complete.
    @Override
    public void read(ChannelHandlerContext context) {
        if (delayed.isEmpty()) {
            context.read();
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        Channels.write(context, message, promise);
        if (!channel.isWritable()) {
            countUnsent();
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        countUnsent();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            stalledSeconds = 0;
            countUnsent();
            if (!delayed.isEmpty()) {
                // Later: this event can come from within a write of the handler that would get the bytes.
                context.executor().execute(this::passDelayed);
            }
        }
        context.fireChannelWritabilityChanged();
    }

    private void countUnsent() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        unsentBytes = unsent == null ? 0 : unsent.totalPendingWriteBytes();
        account();
    }

    private void account() {
        if (!isAwaitingClient()) {
            stalledSeconds = 0;
        } else if (check == null && !isClosed()) {
            check = channel.eventLoop().schedule(this::checkProgress, CHECK_SECONDS, TimeUnit.SECONDS);
        }
        long bytes = Math.max(0, receivedBytes + unsentBytes + queuedBytes + heldBytes - ConnectionLimits.HEAP_BYTES);
        long before = charged.get();
        if (before != CLOSED && before != bytes && charged.compareAndSet(before, bytes)) {
            if (before == 0) {
                chargedSinceNanos = System.nanoTime();
            }
            memory.changed(this, bytes - before);
        }
    }

    private boolean isAwaitingClient() {
        return unsentBytes > 0 || queuedBytes > PAUSED_CALLS_BYTES_MAX;
    }

    private void checkProgress() {
        check = null;
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        long now = unsent == null ? 0 : System.identityHashCode(unsent.current()) + unsent.currentProgress();
        stalledSeconds = now == position ? stalledSeconds + CHECK_SECONDS : 0;
        position = now;
        countUnsent();
        if (stalledSeconds >= STALL_SECONDS_MAX && !isClosed()) {
            memory.close(this, "its client has read nothing for " + STALL_SECONDS_MAX + " s");
        }
    }

    private boolean isClosed() {
        return charged.get() == CLOSED;
    }

    /// Any thread.
    long chargedBytes() {
        return Math.max(0, charged.get());
    }

    /// Returns the held bytes times how long the connection has held any. Any thread.
    double byteNanos(long nowNanos) {
        return (double) chargedBytes() * Math.max(1, nowNanos - chargedSinceNanos);
    }

    String client() {
        return String.valueOf(channel.remoteAddress());
    }

    /// Closes the socket past all other handlers: those of TLS and gRPC would wait for the client. Any thread.
    void abort() {
        release();
        channel.eventLoop().execute(() -> {
            ChannelHandlerContext context = channel.pipeline().context(this);
            if (context != null) {
                Channels.close(context);
            }
        });
    }

    private void release() {
        memory.remove(this, Math.max(0, charged.getAndSet(CLOSED)));
    }
}
