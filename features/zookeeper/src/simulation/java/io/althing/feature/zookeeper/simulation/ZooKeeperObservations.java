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

/// What the clients of [ZooKeeperWorkload] requested and received, in order.
public final class ZooKeeperObservations {
    /// A node as a member showed it.
    ///
    /// @param seenZxid the last change that the session had seen before
    /// @param zxid the last change that the member had applied
    /// @param node null if it does not exist
    /// @param children their names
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

        /// From this moment on the client may have closed it.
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

    private final Map<Command, ZooKeeperRequest> requests = new IdentityHashMap<>();
    private final List<ObservedNode> nodes = new ArrayList<>();
    private final List<RecordedWatch> watches = new ArrayList<>();
    private final Map<Long, RecordedSession> sessions = new TreeMap<>();

    /// The requests, by the command that was sent.
    public Map<Command, ZooKeeperRequest> requests() {
        return requests;
    }

    public List<ObservedNode> nodes() {
        return nodes;
    }

    /// What each session received of [io.althing.feature.zookeeper.state.TreeEvents].
    public List<RecordedWatch> watches() {
        return watches;
    }

    /// The sessions, by id.
    public Map<Long, RecordedSession> sessions() {
        return sessions;
    }
}
