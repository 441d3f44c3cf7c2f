package io.althing.protocol.zookeeper.connection;

import io.althing.node.metrics.Histogram;
import io.althing.store.command.Command;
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
        SESSIONLESS_CONNECTIONS_EXPIRED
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
        responses.put("client_response_size", out);
        proposals.put("proposal_size", out);
        out.put("proposal_count", proposals.all.getCount());
        out.put("bytes_received_count", receivedBytes);
        out.put("response_bytes", responses.all.getSum());
    }
}
