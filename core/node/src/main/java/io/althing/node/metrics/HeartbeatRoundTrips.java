package io.althing.node.metrics;

import io.althing.raft.RaftMessage;
import io.althing.raft.membership.MemberId;
import java.util.concurrent.ConcurrentHashMap;

/// Measures the round-trip times of heartbeats. The time runs from the first unanswered heartbeat
/// of a round, so a lost heartbeat makes it longer. Thread-safe.
public final class HeartbeatRoundTrips {
    private static final int OPEN_MAX = 64;

    private record Sent(long round, long atNanos) {}

    private final NodeMetrics nodeMetrics;
    private final ConcurrentHashMap<MemberId, Sent> open = new ConcurrentHashMap<>();

    public HeartbeatRoundTrips(NodeMetrics nodeMetrics) {
        this.nodeMetrics = nodeMetrics;
    }

    public void sent(MemberId to, RaftMessage raftMessage, long nowNanos) {
        if (raftMessage instanceof RaftMessage.Heartbeat(var _, var _, var round)) {
            Sent before = open.get(to);
            if (before == null && open.size() >= OPEN_MAX) {
                // Removed members never answer their last heartbeat.
                open.clear();
            }
            if (before == null || before.round != round) {
                open.put(to, new Sent(round, nowNanos));
            }
        }
    }

    public void received(MemberId from, RaftMessage raftMessage, long nowNanos) {
        if (raftMessage instanceof RaftMessage.HeartbeatReply(var _, var round)) {
            Sent sent = open.get(from);
            if (sent != null && sent.round == round && open.remove(from, sent)) {
                nodeMetrics.roundTrip(from, nowNanos - sent.atNanos);
            }
        }
    }
}
