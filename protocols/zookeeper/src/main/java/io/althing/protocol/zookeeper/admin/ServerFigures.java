package io.althing.protocol.zookeeper.admin;

import com.sun.management.UnixOperatingSystemMXBean;
import io.althing.feature.zookeeper.state.ZooKeeperSession;
import io.althing.node.Member;
import io.althing.protocol.zookeeper.connection.ConnectionEnvironment;
import io.althing.protocol.zookeeper.connection.ConnectionState;
import io.althing.raft.RaftRole;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Map;

/// Figures of this member under the names that ZooKeeper gives them and that dashboards use.
final class ServerFigures {
    /// Clients read the numbers in front to find out what a server can do.
    static final String VERSION = "3.9.5-althing";

    /// ZooKeeper's text, which scripts look for.
    static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

    private ServerFigures() {}

    /// Whether any client can connect: there is a leader, or this member serves reads without one.
    static boolean isServing(ConnectionEnvironment environment) {
        return environment.member().status().leaderId() != 0
                || environment.readOnlyMode().isOn() && !environment.options().isLinearizable();
    }

    static String mode(ConnectionEnvironment environment) {
        if (environment.readOnlyMode().isOn()) {
            return "read-only";
        }
        Member member = environment.member();
        if (member.members().size() == 1) {
            return "standalone";
        }
        return member.isLearner() ? "observer" : member.status().role() == RaftRole.LEADER ? "leader" : "follower";
    }

    static int outstanding(ConnectionEnvironment environment) {
        return environment.connections().states().stream()
                .mapToInt(ConnectionState::queued)
                .sum();
    }

    /// All nodes, with the root.
    static int nodeCount(ConnectionEnvironment environment) {
        return 1 + environment.tree().latest().tree().descendantCount("/");
    }

    static Map<String, Object> all(ConnectionEnvironment environment) {
        var member = environment.member();
        var counts = environment.counts();
        var tree = environment.tree().latest().tree();
        var sessions = tree.sessions();
        int ephemerals = 0;
        for (ZooKeeperSession session : sessions) {
            ephemerals += tree.ephemerals(session.attachment().session()).size();
        }
        var figures = new LinkedHashMap<String, Object>();
        figures.put("version", VERSION);
        String mode = mode(environment);
        figures.put("server_state", mode);
        figures.put("min_latency", counts.minMillis());
        figures.put("avg_latency", counts.averageMillis());
        figures.put("max_latency", counts.maxMillis());
        figures.put("packets_received", counts.receivedCount());
        figures.put("packets_sent", counts.sentCount());
        figures.put("num_alive_connections", environment.connections().states().size());
        figures.put("outstanding_requests", outstanding(environment));
        figures.put("znode_count", nodeCount(environment));
        figures.put("watch_count", environment.watches().count());
        figures.put("ephemerals_count", ephemerals);
        figures.put("global_sessions", sessions.size());
        figures.put("uptime", ManagementFactory.getRuntimeMXBean().getUptime());
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            figures.put("open_file_descriptor_count", system.getOpenFileDescriptorCount());
            figures.put("max_file_descriptor_count", system.getMaxFileDescriptorCount());
        }
        if (member.members().size() > 1) {
            figures.put(
                    "quorum_size",
                    member.members().stream().filter(each -> !each.isLearner()).count());
        }
        if (mode.equals("leader")) {
            figures.put("learners", environment.followers().alive());
            figures.put("synced_followers", environment.followers().caughtUpVoters());
            figures.put("synced_observers", environment.followers().caughtUpLearners());
        }
        return figures;
    }
}
