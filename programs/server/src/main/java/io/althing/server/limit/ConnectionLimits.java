package io.althing.server.limit;

import com.sun.management.UnixOperatingSystemMXBean;
import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.althing.store.data.Limit;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Limits the number of client connections, so that they cannot exhaust file descriptors or memory.
/// One IP address may have at most half of the connections. A connection that exceeds a limit is
/// closed immediately.
public final class ConnectionLimits {
    private static final System.Logger LOG = System.getLogger(ConnectionLimits.class.getName());

    /// The minimum time between two log lines about rejected connections, so that clients cannot
    /// flood the log.
    private static final long QUIET_NANOS = 10_000_000_000L;

    /// The metrics ports have their own connection limit, so that clients cannot lock out
    /// monitoring systems.
    @Limit(
            of = "connections to the metrics ports",
            per = Limit.Per.CLUSTER,
            beyond = "the connection is closed",
            unshared = "the clients have not logged in, and one address gets half")
    private static final int MONITORS_MAX = 512;

    private static final AttributeKey<Integer> ROUNDS = AttributeKey.valueOf(ConnectionLimits.class, "rounds");

    /// The address towards whose limit a connection counts.
    private static final AttributeKey<InetAddress> COUNTED_FOR = AttributeKey.valueOf(ConnectionLimits.class, "client");

    private final ConnectionMemory memory;
    private final int max;
    private final int perAddressMax;
    private final Map<InetAddress, Integer> byAddress = new HashMap<>();
    private int open;
    private long refused;
    private long nextLineNanos = System.nanoTime();

    private final ChannelGroup admitted = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

    /// The open connections that use gRPC.
    private final ChannelGroup grpc = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

    ConnectionLimits(int max, int perAddressMax, ConnectionMemory memory) {
        this.memory = memory;
        this.max = max;
        this.perAddressMax = perAddressMax;
    }

    /// Derives the limits from this process's heap size and file descriptor limit. Half of the file
    /// descriptors are reserved for other uses.
    public static ConnectionLimits ofThisMachine(ConnectionMemory memory) {
        long files = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount() / 2
                : Integer.MAX_VALUE;
        // Idle connections may fill 3/4 of their pool. The rest is for their requests.
        int max = (int) Math.min(files, memory.received.bytesMax() / 4 * 3 / FlowControl.IDLE_BYTES);
        return new ConnectionLimits(max, max / 2, memory);
    }

    /// Returns new, separate limits for the metrics ports.
    public ConnectionLimits forMonitors() {
        return new ConnectionLimits(MONITORS_MAX, MONITORS_MAX / 2, memory);
    }

    public ConnectionMemory memory() {
        return memory;
    }

    /// Admits a new connection unless it exceeds a limit. An admitted connection gets a
    /// [FlowControl] handler and is counted until it closes.
    ///
    /// @return false if the connection is rejected; the caller must then close it
    public boolean admit(Channel channel) {
        return admit(channel, false);
    }

    /// Works like [#admit] for the connection of a trusted proxy. It counts for no address until
    /// [#assign] is called, because a proxy has the connections of many clients.
    public boolean admitProxy(Channel channel) {
        return admit(channel, true);
    }

    private boolean admit(Channel channel, boolean isProxy) {
        InetSocketAddress remote = NettyChannels.remoteAddress(channel);
        if (remote != null) {
            if (!tryAcquire(channel, isProxy ? null : remote.getAddress())) {
                logRefusal(remote.getAddress());
                return false;
            }
            channel.closeFuture().addListener(done -> release(channel));
        }
        admitted.add(channel);
        channel.pipeline().addFirst(new FlowControl(memory, channel));
        return true;
    }

    /// Counts an admitted connection for this client from now on. Call this on the connection's
    /// event loop.
    ///
    /// @return false if the client has too many connections; the caller must then close this one
    public synchronized boolean assign(Channel channel, InetAddress client) {
        if (!channel.isOpen() || client.equals(channel.attr(COUNTED_FOR).get())) {
            return true;
        } else if (byAddress.getOrDefault(client, 0) >= perAddressMax) {
            refused++;
            logRefusal(client);
            return false;
        }
        countFor(channel, client);
        return true;
    }

    /// Closes each HTTP/1.1 connection after its current response, and waits up to `millisMax` for
    /// the connections to close. A client that loses its connection before the response cannot know
    /// whether its request was executed.
    public void finishHttp(long millisMax) {
        var closing = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
        for (Channel channel : admitted) {
            if (channel.pipeline().get(RequestSequence.class) instanceof RequestSequence requests) {
                closing.add(channel);
                channel.eventLoop().execute(() -> requests.closeAfterResponse(channel));
            }
        }
        closing.newCloseFuture().awaitUninterruptibly(millisMax);
    }

    /// Counts a round for each connection, and closes those that have lived for more than `roundsMax`.
    ///
    /// @param isSpared selects the local addresses whose gRPC connections stay open
    public void closeAfterRounds(int roundsMax, Predicate<SocketAddress> isSpared) {
        for (Channel channel : admitted) {
            int rounds = Objects.requireNonNullElse(channel.attr(ROUNDS).get(), 0) + 1;
            channel.attr(ROUNDS).set(rounds);
            if (rounds > roundsMax && !(grpc.contains(channel) && isSpared.test(channel.localAddress()))) {
                // Closing at the socket skips the handlers that would wait for their calls to end.
                if (channel.pipeline().firstContext() instanceof ChannelHandlerContext first) {
                    Channels.close(first);
                }
            }
        }
    }

    public void addGrpc(Channel channel) {
        grpc.add(channel);
    }

    /// Closes all gRPC connections, including those with open calls.
    ///
    /// This must happen before gRPC stops, because gRPC would reset the open calls. etcd's clients
    /// see a reset call as cancelled and end their watch. After a lost connection, they resume the
    /// watch at another member.
    public void closeGrpc() {
        for (Channel channel : grpc) {
            ChannelHandlerContext calls = channel.pipeline().context(GrpcHttp2ConnectionHandler.class);
            if (calls != null) {
                // Closing through this context skips gRPC's handler, which would wait for the calls to end.
                Channels.close(calls);
            }
        }
    }

    // Synchronized because listeners may use different event loops.

    private synchronized boolean tryAcquire(Channel channel, @Nullable InetAddress address) {
        if (open >= max || byAddress.getOrDefault(address, 0) >= perAddressMax) {
            refused++;
            return false;
        }
        open++;
        countFor(channel, address);
        return true;
    }

    private synchronized void countFor(Channel channel, @Nullable InetAddress address) {
        if (channel.attr(COUNTED_FOR).getAndSet(address) instanceof InetAddress before) {
            byAddress.computeIfPresent(before, (any, count) -> count == 1 ? null : count - 1);
        }
        if (address != null) {
            byAddress.merge(address, 1, Integer::sum);
        }
    }

    public synchronized int open() {
        return open;
    }

    public synchronized long refused() {
        return refused;
    }

    public int max() {
        return max;
    }

    private synchronized void logRefusal(InetAddress address) {
        long now = System.nanoTime();
        if (now - nextLineNanos >= 0) {
            nextLineNanos = now + QUIET_NANOS;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=connection_refused from={0} open_from_there={1} at_most={2} open={3} at_most_in_all={4} "
                            + "note=\"more memory or a higher limit of open files allow more\"",
                    address.getHostAddress(),
                    byAddress.getOrDefault(address, 0),
                    perAddressMax,
                    open,
                    max);
        }
    }

    private synchronized void release(Channel channel) {
        open--;
        countFor(channel, null);
    }
}
