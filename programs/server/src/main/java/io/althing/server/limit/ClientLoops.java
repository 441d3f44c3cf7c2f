package io.althing.server.limit;

import io.althing.node.metrics.EventLoopGuard;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.Protocol;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The event loops that serve the connections of clients. A connection stays on one loop.
///
/// The client port has one loop for every two cores, and the protocols' own ports have as many
/// again. So a slow step of another protocol never delays the clients of etcd and of the SDK, even
/// on two cores. A loop starts its thread when it gets its first socket.
public final class ClientLoops {
    /// The system property that sets the number of loops in each of the two groups. The tests set
    /// it, so that they have several loops on a small machine.
    public static final String COUNT_PROPERTY = "althing.eventLoops";

    /// With more loops, the threads for Raft and for reads would be the limit.
    private static final int COUNT_MAX = 16;

    private final EventLoopGroup ofClientPort;
    private final EventLoopGroup ofProtocols;

    public ClientLoops(String member, NodeMetrics metrics) {
        int count = Math.max(
                1,
                Integer.getInteger(COUNT_PROPERTY, countFor(Runtime.getRuntime().availableProcessors())));
        this.ofClientPort = group(count, "client-" + member, metrics);
        this.ofProtocols = group(count, "client-protocols-" + member, metrics);
    }

    static int countFor(int cores) {
        return Math.clamp(cores / 2, 1, COUNT_MAX);
    }

    private static EventLoopGroup group(int count, String name, NodeMetrics metrics) {
        ThreadFactory threads = new DefaultThreadFactory(name, true);
        ThreadFactory guarded = loop -> threads.newThread(() -> {
            EventLoopGuard.install(metrics);
            loop.run();
        });
        return new MultiThreadIoEventLoopGroup(count, guarded, NettyChannels.ioHandlerFactory());
    }

    /// Returns the loops of the client port and of the metrics ports.
    public EventLoopGroup ofClientPort() {
        return ofClientPort;
    }

    /// Chooses the loops for a protocol's own ports. Call this once for each protocol, so that a
    /// protocol without [Protocol#isParallel] gets the same single loop for all of its ports.
    public EventLoopGroup assign(Protocol protocol) {
        return protocol.isParallel() ? ofProtocols : ofProtocols.next();
    }

    /// Stops all loops, and waits until they have ended.
    public void stop(long timeoutMillis) {
        Stream.of(ofClientPort, ofProtocols)
                .map(group -> group.shutdownGracefully(0, timeoutMillis, TimeUnit.MILLISECONDS))
                .toList()
                .forEach(Future::awaitUninterruptibly);
    }
}
