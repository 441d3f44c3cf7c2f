package io.althing.server.limit;

import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.concurrent.Background;
import io.althing.platform.usage.ClientMeter;
import io.althing.store.data.Limit;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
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
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Applies backpressure to a connection. It is the first handler of every connection, regardless of
/// the protocol.
///
/// It stops reading from a client that does not read its responses, and closes the connection if
/// the client stays stalled. It also reports the memory that the connection holds to
/// [ConnectionMemory].
///
/// Call the methods on the connection's event loop, unless their comment says otherwise.
public final class FlowControl extends ChannelDuplexHandler {
    @Limit(
            of = "time in which a client reads nothing of the responses that wait for it",
            per = Limit.Per.CONNECTION,
            unit = Limit.Unit.SECONDS,
            beyond = "the connection is closed")
    static final long STALL_SECONDS_MAX = 60;

    private static final long CHECK_SECONDS = 10;

    /// An HTTP/2 client can pause individual calls while it still reads its socket. It does not
    /// count as stalled unless more than this many bytes are queued for the paused calls.
    private static final long PAUSED_CALLS_BYTES_MAX = 8 << 20;

    /// The estimated memory of an idle connection.
    static final long IDLE_BYTES = 8 << 10;

    /// Memory is charged in multiples of this size, so that most small requests change no pool.
    private static final long STEP_BYTES = 4 << 10;

    /// What an ordinary connection may hold for any time without becoming costly.
    private static final long ORDINARY_BYTES = 64 << 10;

    /// What this connection holds in one pool, beyond the memory of an idle connection. Another
    /// connection's thread may read it and close it.
    private final class Charge {
        final MemoryPool pool;
        final MemoryLease lease;
        final long idleBytes;
        volatile long bytes;
        volatile long sinceNanos;

        Charge(MemoryPool pool, long idleBytes) {
            this.pool = pool;
            this.idleBytes = idleBytes;
            this.lease = pool.open("");
            lease.resize(idleBytes);
        }

        void set(long usedBytes) {
            long before = bytes;
            long after = Math.max(0, usedBytes) / STEP_BYTES * STEP_BYTES;
            if (after != before && !isClosed) {
                sinceNanos = before <= ORDINARY_BYTES ? System.nanoTime() : sinceNanos;
                bytes = after;
                lease.resize(idleBytes + after);
                if (after > before) {
                    memory.grew(FlowControl.this, pool);
                }
            }
        }
    }

    private final ConnectionMemory memory;
    private final Channel channel;

    /// Received bytes that have not been passed to the next handler yet. The socket is not read
    /// while this queue is non-empty.
    private final ArrayDeque<ByteBuf> delayed = new ArrayDeque<>(2);

    private final Charge received;
    private final Charge unsent;
    private volatile boolean isClosed;
    private volatile ClientMeter meter = ClientMeter.NONE;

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
        this.received = new Charge(memory.received, IDLE_BYTES);
        this.unsent = new Charge(memory.unsent, 0);
    }

    /// Returns the flow control of a connection that [ConnectionLimits] has admitted.
    public static FlowControl of(Channel channel) {
        return Objects.requireNonNull(channel.pipeline().get(FlowControl.class), "the connection is not admitted");
    }

    /// Makes the memory of a connection count for the user whom its meter knows.
    public static void identify(Channel channel, ClientMeter meter) {
        if (channel.pipeline().get(FlowControl.class) instanceof FlowControl flow) {
            flow.meter = meter;
        }
    }

    /// Returns the connection's user, or the client's address if no user is known. May be called
    /// from any thread.
    Object owner() {
        String user = meter.userName();
        return user.isEmpty() && NettyChannels.clientAddress(channel) instanceof InetSocketAddress address
                ? address.getAddress()
                : user;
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

    /// Returns a handler to install right after a protocol's decoder. From now on, received bytes
    /// count as held memory until the decoded message has passed that handler.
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

    /// Makes this handler pass on received data in pieces of at most `bytes`, so that only few
    /// requests are decoded after a [#pause]. Received bytes count as held memory from now on; see
    /// [#messageEnded].
    void readInPieces(int bytes) {
        pieceBytes = bytes;
        countsReceived = true;
    }

    /// Marks the end of a message, and returns the number of bytes received since the previous
    /// message. Those bytes stay counted until the caller releases them with a negative [#hold].
    long messageEnded() {
        long bytes = receivedBytes;
        receivedBytes = 0;
        heldBytes += bytes;
        return bytes;
    }

    /// Adds `bytes` to the memory that is counted for this connection. A negative number releases
    /// memory.
    public void hold(long bytes) {
        heldBytes += bytes;
        account();
    }

    /// Does the same as [#hold], but may be called from any thread.
    public void holdFromAnyThread(long bytes) {
        if (channel.eventLoop().inEventLoop()) {
            hold(bytes);
        } else if (!isClosed) {
            channel.eventLoop().execute(() -> hold(bytes));
        }
    }

    /// Keeps counting the memory of a large request after the connection has closed, until `freed`
    /// completes.
    public void holdBeyondClose(long bytes, CompletableFuture<?> freed) {
        ChannelFutureListener abandon = _ -> memory.abandon(bytes, freed);
        channel.closeFuture().addListener(abandon);
        Background.logFailure(freed.thenRun(() -> channel.closeFuture().removeListener(abandon)));
    }

    /// Counts response bytes that are queued but not yet written to the socket. A negative number
    /// means that bytes have left the queue.
    void queued(long bytes) {
        queuedBytes += bytes;
        if (bytes < 0) {
            stalledSeconds = 0;
        }
        account();
    }

    public void pause() {
        isPaused = true;
    }

    public void resume() {
        isPaused = false;
        passDelayed();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (isClosed) {
            ReferenceCountUtil.release(message);
        } else if (message instanceof ByteBuf bytes) {
            delayed.add(bytes);
            pass(context, delayed.size() == 1 && channel.isWritable());
        } else {
            context.fireChannelRead(message);
        }
    }

    private void pass(ChannelHandlerContext context, boolean isReading) {
        while (isReading && !isPaused && !isClosed && !delayed.isEmpty()) {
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

    /// Passes on the delayed bytes, even if the channel has become unwritable again. The client has
    /// read some data and must get its turn. Otherwise a stream that refills the channel at once
    /// would block the client's requests forever.
    private void passDelayed() {
        ChannelHandlerContext context = channel.pipeline().context(this);
        if (context == null || delayed.isEmpty() || isPaused) {
            return;
        }
        // Enable reading before passing on the bytes, because the protocol may disable it again for its own
        // reasons.
        channel.config().setAutoRead(true);
        pass(context, true);
        context.fireChannelReadComplete();
        if (channel.config().isAutoRead()) {
            read(context);
        }
    }

    /// Ignores read requests while bytes are delayed. Decoders issue such requests on their own
    /// when a message is incomplete.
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
                // Pass the bytes on in a later task. This event can fire while the handler that would receive them
                // is in the middle of a write.
                context.executor().execute(this::passDelayed);
            }
        }
        context.fireChannelWritabilityChanged();
    }

    private void countUnsent() {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        unsentBytes = buffer == null ? 0 : buffer.totalPendingWriteBytes();
        account();
    }

    private void account() {
        if (!isAwaitingClient()) {
            stalledSeconds = 0;
        } else if (check == null && !isClosed) {
            check = channel.eventLoop().schedule(this::checkProgress, CHECK_SECONDS, TimeUnit.SECONDS);
        }
        received.set(receivedBytes + heldBytes);
        unsent.set(unsentBytes + queuedBytes);
    }

    private boolean isAwaitingClient() {
        return unsentBytes > 0 || queuedBytes > PAUSED_CALLS_BYTES_MAX;
    }

    private void checkProgress() {
        check = null;
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        long now = buffer == null ? 0 : System.identityHashCode(buffer.current()) + buffer.currentProgress();
        stalledSeconds = now == position ? stalledSeconds + CHECK_SECONDS : 0;
        position = now;
        countUnsent();
        if (stalledSeconds >= STALL_SECONDS_MAX && !isClosed) {
            memory.close(this, "its client has read nothing for " + STALL_SECONDS_MAX + " s");
        }
    }

    /// Returns what this connection holds in a pool. May be called from any thread.
    long chargedBytes(MemoryPool pool) {
        return chargeIn(pool).bytes;
    }

    private Charge chargeIn(MemoryPool pool) {
        return pool == received.pool ? received : unsent;
    }

    /// Returns the bytes held in a pool beyond those of an ordinary connection, multiplied by the
    /// nanoseconds for which they have been held. Among ordinary connections, the largest has the
    /// highest result. May be called from any thread.
    double byteNanos(MemoryPool pool, long nowNanos) {
        Charge charge = chargeIn(pool);
        long bytes = charge.bytes;
        return bytes + (double) Math.max(0, bytes - ORDINARY_BYTES) * Math.max(1, nowNanos - charge.sinceNanos);
    }

    String client() {
        return String.valueOf(NettyChannels.clientAddress(channel));
    }

    /// Closes the socket directly, bypassing the TLS and gRPC handlers, which would wait for the
    /// client. May be called from any thread.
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
        isClosed = true;
        memory.remove(this);
        received.lease.close();
        unsent.lease.close();
    }
}
