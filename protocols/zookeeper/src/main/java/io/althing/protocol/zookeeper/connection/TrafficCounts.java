package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.node.metrics.Histogram;
import io.althing.protocol.zookeeper.wire.Response;
import io.althing.store.command.Command;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.EnumMap;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;

/// What all connections of a member have done since its start, for `mntr`. Belongs to their event loop.
public final class TrafficCounts {
    public final Histogram readLatency = Histogram.doubling(0.0001, 18);
    public final Histogram updateLatency = Histogram.doubling(0.0001, 18);
    private final Map<Event, Long> figures = new EnumMap<>(Event.class);
    private final Sizes responses = new Sizes();
    private final Sizes proposals = new Sizes();
    private long receivedBytes;

    /// The events that are counted, named as ZooKeeper's metrics are.
    enum Event {
        AUTH_FAILED_COUNT,
        CONNECTION_REQUEST_COUNT,
        /// Connections that the member has closed, because of a limit or because it could not serve them.
        CONNECTION_DROP_COUNT,
        /// Connections that had no session in time.
        SESSIONLESS_CONNECTIONS_EXPIRED,
        /// Connections that a limit of sessions or of their user has refused.
        CONNECTION_REJECTED,
        /// Connections that got no session because the cluster could not serve them.
        CNXN_CLOSED_WITHOUT_ZK_SERVER_RUNNING,
        /// Requests to continue a session.
        CONNECTION_REVALIDATE_COUNT,
        /// Those of them that had to go to another member, the leader.
        REVALIDATE_COUNT,
        /// Connections that were closed because all together held too much memory.
        LARGE_REQUESTS_REJECTED,
        NON_MTLS_LOCAL_CONN_COUNT,
        NON_MTLS_REMOTE_CONN_COUNT,
        /// How often a request has waited for the rate of its user.
        REQUEST_THROTTLE_WAIT_COUNT,
        THROTTLED_OPS,
        /// Responses for a connection that had ended.
        STALE_REPLIES,
        /// Requests that still waited when their connection ended.
        STALE_REQUESTS,
        /// Bytes of the events that were sent, without the length in front.
        WATCH_BYTES
    }

    private static final class Sizes {
        private final LongSummaryStatistics all = new LongSummaryStatistics();
        private long last = -1;

        void add(long bytes) {
            all.accept(bytes);
            last = bytes;
        }

        /// As in ZooKeeper, all are -1 before the first.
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
            boolean isRemote = channel.remoteAddress() instanceof InetSocketAddress remote
                    && !remote.getAddress().isLoopbackAddress();
            count(isRemote ? Event.NON_MTLS_REMOTE_CONN_COUNT : Event.NON_MTLS_LOCAL_CONN_COUNT, 1);
        }
    }

    /// @param isHeard whether the client is still connected
    void responded(Response response, boolean isHeard) {
        if (!isHeard) {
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
        // ZooKeeper can be set to process them all the same.
        out.put("stale_requests_dropped", figures.getOrDefault(Event.STALE_REQUESTS, 0L));
        responses.put("client_response_size", out);
        proposals.put("proposal_size", out);
        out.put("proposal_count", proposals.all.getCount());
        out.put("bytes_received_count", receivedBytes);
        out.put("response_bytes", responses.all.getSum());
    }
}
