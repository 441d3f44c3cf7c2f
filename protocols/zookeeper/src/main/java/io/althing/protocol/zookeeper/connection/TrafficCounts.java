package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.node.metrics.Histogram;
import io.althing.node.transport.NettyChannels;
import io.althing.protocol.zookeeper.wire.Response;
import io.althing.store.command.Command;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.EnumMap;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;

/// Counts the traffic of all connections since the member started, for the command `mntr`. Use it
/// only on the event loop of the connections.
public final class TrafficCounts {
    public final Histogram readLatency = Histogram.doubling(0.0001, 18);
    public final Histogram updateLatency = Histogram.doubling(0.0001, 18);
    private final Map<Event, Long> figures = new EnumMap<>(Event.class);
    private final Sizes responses = new Sizes();
    private final Sizes proposals = new Sizes();
    private long receivedBytes;

    /// The events that are counted. Each name, in lower case, is the name of a ZooKeeper metric.
    enum Event {
        AUTH_FAILED_COUNT,
        CONNECTION_REQUEST_COUNT,
        /// Connections that the member has closed, because of a limit or because it could not serve
        /// them.
        CONNECTION_DROP_COUNT,
        /// Connections that were closed because they did not establish a session in time.
        SESSIONLESS_CONNECTIONS_EXPIRED,
        /// Connections that were rejected by the limit on sessions or by a limit of their user.
        CONNECTION_REJECTED,
        /// Connections that got no session because the cluster could not serve them.
        CNXN_CLOSED_WITHOUT_ZK_SERVER_RUNNING,
        /// Requests to resume an existing session.
        CONNECTION_REVALIDATE_COUNT,
        /// Requests to resume a session that this member had to forward to the leader.
        REVALIDATE_COUNT,
        /// Always 0. The server closes connections that hold too much memory, and counts them
        /// itself.
        LARGE_REQUESTS_REJECTED,
        NON_MTLS_LOCAL_CONN_COUNT,
        NON_MTLS_REMOTE_CONN_COUNT,
        /// Waits of a request for the rate limit of its user.
        REQUEST_THROTTLE_WAIT_COUNT,
        THROTTLED_OPS,
        /// Responses that were dropped because their connection was already closed.
        STALE_REPLIES,
        /// Requests that were still queued when their connection closed.
        STALE_REQUESTS,
        /// Bytes of the watch events that were sent, without their length prefix.
        WATCH_BYTES
    }

    private static final class Sizes {
        private final LongSummaryStatistics all = new LongSummaryStatistics();
        private long last = -1;

        void add(long bytes) {
            all.accept(bytes);
            last = bytes;
        }

        /// Adds the last, smallest and largest size to the map. As in ZooKeeper, they are -1 until
        /// a size is recorded.
        void put(String name, Map<String, Object> out) {
            out.put("last_" + name, last);
            out.put("min_" + name, last < 0 ? last : all.getMin());
            out.put("max_" + name, last < 0 ? last : all.getMax());
        }
    }

    void count(Event event, long change) {
        figures.merge(event, change, Long::sum);
    }

    void opened(Channel channel) {
        if (channel.pipeline().get(SslHandler.class) == null) {
            boolean isRemote = NettyChannels.clientAddress(channel) instanceof InetSocketAddress remote
                    && !remote.getAddress().isLoopbackAddress();
            count(isRemote ? Event.NON_MTLS_REMOTE_CONN_COUNT : Event.NON_MTLS_LOCAL_CONN_COUNT, 1);
        }
    }

    /// Counts a response if it is stale or reports throttling.
    ///
    /// @param isConnected whether the client is still connected
    void responded(Response response, boolean isConnected) {
        if (!isConnected) {
            count(Event.STALE_REPLIES, 1);
        } else if (response.error() == ZooKeeperError.THROTTLED.code()) {
            count(Event.THROTTLED_OPS, 1);
        }
    }

    void received(int bytes) {
        receivedBytes += bytes;
    }

    void sent(int bytes) {
        responses.add(bytes);
    }

    void proposed(Command command) {
        if (command.unwrap() instanceof Command.ModuleRequest request) {
            proposals.add(request.request().length());
        }
    }

    /// Adds the counts under ZooKeeper's names.
    public void put(Map<String, Object> out) {
        for (Event event : Event.values()) {
            out.put(event.name().toLowerCase(Locale.ROOT), figures.getOrDefault(event, 0L));
        }
        // ZooKeeper can be configured to process stale requests. Here they are always dropped.
        out.put("stale_requests_dropped", figures.getOrDefault(Event.STALE_REQUESTS, 0L));
        responses.put("client_response_size", out);
        proposals.put("proposal_size", out);
        out.put("proposal_count", proposals.all.getCount());
        out.put("bytes_received_count", receivedBytes);
        out.put("response_bytes", responses.all.getSum());
    }
}
