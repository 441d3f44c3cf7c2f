package io.althing.feature.zookeeper.simulation;

import io.althing.feature.zookeeper.state.Znode;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.simulation.workload.WatchWorkload.RecordedWatch;
import io.althing.store.command.Command;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Records, in order, the requests that the clients of [ZooKeeperWorkload] sent and the data that
/// they received.
public final class ZooKeeperObservations {
    /// The result of reading one node from a member.
    ///
    /// @param seenZxid the highest zxid that the session had seen before the read
    /// @param zxid the zxid of the latest change that the member had applied
    /// @param node the node; null if it does not exist
    /// @param children the names of the node's children
    public record ObservedNode(
            long session,
            long seenZxid,
            long zxid,
            String path,
            @Nullable Znode node,
            List<String> children) {
        public ObservedNode {
            children = List.copyOf(children);
        }
    }

    /// A session as its client knows it.
    public static final class RecordedSession {
        public final long id;
        public final long timeoutNanos;
        private long renewedNanos;
        private long closedNanos = Long.MAX_VALUE;

        RecordedSession(long id, long timeoutNanos, long renewedNanos) {
            this.id = id;
            this.timeoutNanos = timeoutNanos;
            this.renewedNanos = renewedNanos;
        }

        /// Called when a renewal that was sent at `sentNanos` is confirmed.
        void renewed(long sentNanos) {
            renewedNanos = Math.max(renewedNanos, sentNanos);
        }

        /// Records that the client starts closing the session, so the session may end from this
        /// time on.
        void closes(long nanos) {
            closedNanos = Math.min(closedNanos, nanos);
        }

        public long renewedNanos() {
            return renewedNanos;
        }

        public long closedNanos() {
            return closedNanos;
        }
    }

    @SuppressWarnings("IdentityHashMapUsage") // Comparing large bodies by content would be slow.
    private final Map<Command, ZooKeeperRequest> requests = new IdentityHashMap<>();

    private final List<ObservedNode> nodes = new ArrayList<>();
    private final List<RecordedWatch> watches = new ArrayList<>();
    private final Map<Long, RecordedSession> sessions = new TreeMap<>();

    /// Returns the requests, keyed by the command that carried them.
    public Map<Command, ZooKeeperRequest> requests() {
        return requests;
    }

    public List<ObservedNode> nodes() {
        return nodes;
    }

    /// Returns, for each session, the recorded watch of
    /// [io.althing.feature.zookeeper.state.TreeEvents].
    public List<RecordedWatch> watches() {
        return watches;
    }

    /// Returns the sessions, keyed by id.
    public Map<Long, RecordedSession> sessions() {
        return sessions;
    }
}
