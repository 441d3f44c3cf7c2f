package io.althing.node.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.environment.HandshakeRefusal;
import io.althing.node.environment.Peer;
import io.althing.node.environment.PeerListener;
import io.althing.node.environment.PeerMessage;
import io.althing.raft.RaftMessage;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.util.ReferenceCountUtil;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// An outgoing connection to one peer: connects, performs the handshake, sends messages, and
/// reconnects after a failure.
final class PeerConnection {
    private static final System.Logger LOG = System.getLogger(PeerConnection.class.getName());
    private static final String NO_TLS = "event=peer_unreachable peer={0} at={1} reason=\"it requires TLS, but this "
            + "member has no certificate; set --peer-cert-file, --peer-key-file, --peer-trusted-ca-file\"";
    private static final int MESSAGES_MAX = 8192;
    private static final long UNSENT_BYTES_MAX = 128L << 20;
    private static final int CONNECT_MILLIS = 2000;

    /// After this time without an acknowledgement from the other machine the connection is closed.
    /// Without this limit, a power failure or a broken network path would block it for minutes.
    private static final int UNACKNOWLEDGED_MILLIS = 5000;

    private static final long BACKOFF_NANOS_MIN = 20_000_000L;
    private static final long BACKOFF_NANOS_MAX = 1_000_000_000L;

    private final NettyPeerNetwork network;
    private final Peer peer;
    private final boolean isBulk;
    private final PeerTraffic peerTraffic;
    private final ConcurrentLinkedQueue<PeerMessage> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queued = new AtomicInteger();
    private final AtomicBoolean isFlushScheduled = new AtomicBoolean();
    private final Runnable flush = this::flush;
    private final AtomicInteger attempt = new AtomicInteger();

    /// The number of consecutive attempts that were refused.
    private final AtomicInteger refusals = new AtomicInteger();

    /// Keeps the writes of the event loop apart from those of [#sendDirectly].
    private final ReentrantLock writing = new ReentrantLock();

    @GuardedBy("writing")
    private @Nullable DirectWriter direct;

    private volatile @Nullable Channel ready;
    private volatile @Nullable Channel connecting;
    private volatile @Nullable ScheduledFuture<?> nextAttempt;
    private volatile boolean isClosed;

    /// Whether this connection should be kept open. It becomes true with the first call of [#open].
    private final AtomicBoolean isNeeded = new AtomicBoolean();

    PeerConnection(NettyPeerNetwork network, Peer peer, boolean isBulk) {
        this.network = network;
        this.peer = peer;
        this.isBulk = isBulk;
        this.peerTraffic = network.traffic(peer.id());
    }

    /// Starts to connect. From then on, the connection is reopened after each failure.
    void open() {
        isNeeded.set(true);
        if (isClosed || network.loops().isShuttingDown()) {
            return;
        }
        Peer.Endpoint endpoint =
                peer.endpoints().get(attempt.get() % peer.endpoints().size());
        PeerTls tls = endpoint.isEncrypted() ? network.tls() : null;
        if (endpoint.isEncrypted() && tls == null) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    NO_TLS,
                    network.knownPeers().names().nameOf(peer.id()),
                    endpoint);
            retry();
            return;
        }
        // Resolve the name on another thread: that may take seconds, and Raft runs on the event loop.
        Thread.ofVirtual().name("resolve").start(() -> {
            try {
                SocketAddress address = NettyChannels.resolve(endpoint.address());
                onEventLoop(() -> connect(address, endpoint, tls));
            } catch (UnknownHostException e) {
                onEventLoop(this::retry);
            }
        });
    }

    /// Runs a task on the event loop, unless that has stopped. On any other thread, the loop could
    /// stop between the task's check and its use of the loop.
    private void onEventLoop(Runnable task) {
        try {
            network.loops().execute(task);
        } catch (RejectedExecutionException _) {
            // The member has stopped.
        }
    }

    private void connect(SocketAddress address, Peer.Endpoint endpoint, @Nullable PeerTls tls) {
        if (isClosed || network.loops().isShuttingDown()) {
            return;
        }
        Bootstrap bootstrap = new Bootstrap();
        if (address instanceof InetSocketAddress) {
            bootstrap.option(ChannelOption.TCP_NODELAY, true);
            if (Epoll.isAvailable()) {
                bootstrap.option(EpollChannelOption.TCP_USER_TIMEOUT, UNACKNOWLEDGED_MILLIS);
            }
        }
        Channel channel = bootstrap
                .group(network.loops())
                .channel(NettyChannels.clientChannelType(address))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .handler(NettyChannels.initializer(fresh -> {
                    if (tls != null) {
                        fresh.pipeline().addLast(tls.dialling(endpoint));
                    }
                    fresh.pipeline().addLast(new HandshakeHandler(tls != null));
                }))
                .connect(address)
                .addListener(done -> {
                    if (!done.isSuccess()) {
                        failed(done.cause());
                    }
                })
                .channel();
        connecting = channel;
        if (isClosed) {
            Channels.close(channel);
        }
    }

    private void failed(Throwable cause) {
        refusals.set(isConnectionRefused(cause) ? refusals.get() + 1 : 0);
        PeerListener events = network.events();
        if (refusals.get() >= peer.endpoints().size() && events != null && !isBulk) {
            events.peerDown(peer.id());
        }
        retry();
    }

    /// Returns whether the peer's machine has actively refused the connection. It checks the
    /// message, because the same exception type is also used for a broken network path.
    private static boolean isConnectionRefused(Throwable cause) {
        return cause instanceof ConnectException
                && String.valueOf(cause.getMessage()).contains("refused");
    }

    private void retry() {
        if (isClosed || network.loops().isShuttingDown()) {
            return;
        }
        int doublings = Math.min(attempt.incrementAndGet(), 6);
        dropQueued();
        long backoffNanos = Math.min(BACKOFF_NANOS_MAX, BACKOFF_NANOS_MIN << doublings);
        var scheduled = network.loops().schedule(this::open, network.jitter(backoffNanos), TimeUnit.NANOSECONDS);
        if (scheduled.isCancelled()) {
            isClosed = true;
        }
        // Store the attempt in the field only after the check above, so that a cancellation by `reconnectNow` is
        // not mistaken for the shutdown.
        nextAttempt = scheduled;
    }

    /// Drops the queued messages after a failure. The next connection may be minutes away, and by
    /// then the sender has given up the transfer that these messages belong to.
    private void dropQueued() {
        for (PeerMessage message = queue.poll(); message != null; message = queue.poll()) {
            queued.decrementAndGet();
            countUnsent(message);
        }
    }

    /// The peer is reachable: reconnects without waiting for the next attempt.
    void reconnectNow() {
        ScheduledFuture<?> waiting = nextAttempt;
        if (waiting != null && waiting.cancel(false)) {
            open();
        }
    }

    /// Queues a message. It is dropped if the connection is down or the queue is full. The
    /// connection for snapshots is opened by its first message, and queues messages during its
    /// first attempt.
    void send(PeerMessage message) {
        if (isBulk && !isNeeded.get() && isNeeded.compareAndSet(false, true)) {
            open();
        }
        boolean isOpening = isBulk && attempt.get() == 0;
        if ((ready == null && !isOpening) || queued.get() >= MESSAGES_MAX) {
            countUnsent(message);
            return;
        }
        queued.incrementAndGet();
        queue.add(message);
        schedule();
    }

    /// Writes a short message on the caller's thread, or queues it if earlier messages are waiting.
    void sendDirectly(PeerMessage message) {
        writing.lock();
        try {
            if (direct != null && queue.isEmpty() && direct.isIdle()) {
                peerTraffic.sentBytes.add(direct.write(message));
                if (direct.hasRest()) {
                    schedule();
                }
                return;
            }
        } finally {
            writing.unlock();
        }
        send(message);
    }

    /// Replaces the writer of the current connection, and closes the earlier one.
    private void writeDirectlyWith(@Nullable DirectWriter next) {
        writing.lock();
        try {
            if (direct != null) {
                direct.close();
            }
            direct = next;
        } finally {
            writing.unlock();
        }
    }

    private void schedule() {
        Channel channel = ready;
        if (channel != null && !isFlushScheduled.get() && isFlushScheduled.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(flush);
            } catch (RejectedExecutionException e) {
                // The member is stopping, and this thread saw the connection just before it was closed.
            }
        }
    }

    /// Writes all queued messages with one flush. Runs on the event loop.
    private void flush() {
        isFlushScheduled.set(false);
        Channel channel = ready;
        boolean isAnyWritten;
        writing.lock();
        try {
            isAnyWritten = direct != null && direct.passOnRest();
            isAnyWritten |= writeQueued(channel);
        } finally {
            writing.unlock();
        }
        // This needs no lock, because the bytes count as pending until they are in the socket.
        if (channel != null && isAnyWritten) {
            channel.flush();
        }
    }

    /// Passes all queued messages to Netty, and returns whether there were any.
    private boolean writeQueued(@Nullable Channel channel) {
        boolean isAnyWritten = false;
        for (PeerMessage message = queue.poll(); message != null; message = queue.poll()) {
            queued.decrementAndGet();
            boolean hasCapacity = channel != null
                    && channel.unsafe().outboundBuffer() != null
                    && channel.unsafe().outboundBuffer().totalPendingWriteBytes() < UNSENT_BYTES_MAX;
            if (channel != null && hasCapacity) {
                ByteBuf frame = FrameCodec.encode(message, FrameCodec.bufferFor(message, channel.alloc()));
                peerTraffic.sentBytes.add(frame.readableBytes());
                Channels.write(channel, frame, channel.voidPromise());
                isAnyWritten = true;
            } else {
                countUnsent(message);
            }
        }
        return isAnyWritten;
    }

    private void countUnsent(PeerMessage message) {
        peerTraffic.unsent.increment();
        if (message instanceof PeerMessage.Consensus(RaftMessage.Heartbeat _)) {
            peerTraffic.unsentHeartbeats.increment();
        }
    }

    /// Returns whether this connection is in use. A connection for snapshots is not, until the
    /// first snapshot is sent.
    boolean isNeeded() {
        return isNeeded.get();
    }

    /// Whether the connection is established.
    boolean isReady() {
        return ready != null;
    }

    /// The number of queued messages.
    int queuedMessages() {
        return queued.get();
    }

    /// The number of bytes that are not handed to the operating system yet.
    long unsentBytes() {
        Channel channel = ready;
        ChannelOutboundBuffer buffer = channel == null ? null : channel.unsafe().outboundBuffer();
        return buffer == null ? 0 : buffer.totalPendingWriteBytes();
    }

    void close() {
        isClosed = true;
        Channel channel = connecting;
        if (channel != null) {
            Channels.close(channel);
        }
    }

    /// Sends the handshake and waits for the response.
    private final class HandshakeHandler extends ChannelInboundHandlerAdapter {
        private final boolean isEncrypted;
        private boolean isAccepted;

        /// The first byte of the two-byte response; -1 until it has arrived.
        private int first = -1;

        HandshakeHandler(boolean isEncrypted) {
            this.isEncrypted = isEncrypted;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            refusals.set(0);
            ByteBuf request = context.alloc().buffer();
            network.handshakeRequest(peer.id(), isBulk).encode(request);
            Channels.logFailure(context.writeAndFlush(request, context.voidPromise()));
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf answer = (ByteBuf) message;
            try {
                while (!isAccepted && answer.isReadable() && context.channel().isActive()) {
                    onResponseByte(context, answer.readUnsignedByte());
                }
            } finally {
                ReferenceCountUtil.release(message);
            }
        }

        private void onResponseByte(ChannelHandlerContext context, int next) {
            if (first < 0) {
                first = next;
                return;
            }
            int code = HandshakeResponse.decode(first, next);
            if (code < 0) {
                // The response was damaged in transit. Closing the connection causes a new attempt.
                Channels.close(context);
                return;
            }
            onResponse(context, code);
        }

        private void onResponse(ChannelHandlerContext context, int code) {
            PeerListener events = network.events();
            if (code == HandshakeResponse.ACCEPTED) {
                isAccepted = true;
                attempt.set(0);
                ready = context.channel();
                if (!isBulk && !isEncrypted) {
                    writeDirectlyWith(DirectWriter.of(context.channel()));
                    // The socket stays open until both of its descriptors are closed.
                    context.channel().closeFuture().addListener(_ -> writeDirectlyWith(null));
                }
                schedule();
                peerTraffic.connected.increment();
                if (events != null && !isBulk) {
                    events.connected(peer.id());
                }
                return;
            }
            if (events != null && !isBulk) {
                events.refused(peer.id(), HandshakeRefusal.of(code));
            }
            Channels.close(context);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            ready = null;
            if (isAccepted && !isBulk) {
                peerTraffic.disconnected.increment();
            }
            PeerListener events = network.events();
            if (isAccepted && events != null) {
                events.disconnected(peer.id(), isBulk);
            }
            retry();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Channels.close(context);
        }
    }
}
