package io.althing.protocol.consul.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.node.ClusterHealth;
import io.althing.node.Member;
import io.althing.node.metrics.Histogram;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiResponse;
import io.althing.raft.RaftRole;
import io.althing.store.data.Bytes;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Serves `/v1/agent/metrics` with those metrics of a member that Consul's servers also have.
/// Thread-safe.
public final class MemberReadings {
    /// Quantiles cover a recent window of at least this length, which is also Consul's interval.
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// For each timer, its values at the start of the previous window and of the current window.
    @GuardedBy("this")
    private final Map<String, Window> windows = new TreeMap<>();

    private record Window(Histogram.@Nullable Values older, Histogram.Values newer, long newerNanos) {}

    public void respond(ApiCall call, String host) {
        call.member()
                .health(health -> call.onReader(() -> {
                    var metrics = new ConsulMetrics(host);
                    addCluster(metrics, call, health);
                    addRaft(metrics, call.member());
                    call.respond(
                            call.parameter("format").equals("prometheus")
                                    ? new ApiResponse(
                                            200,
                                            "text/plain; version=0.0.4; charset=utf-8",
                                            Bytes.utf8(metrics.prometheus()),
                                            Map.of())
                                    : call.json(metrics.json()));
                }));
    }

    private static void addCluster(ConsulMetrics metrics, ApiCall call, ClusterHealth health) {
        Member member = call.member();
        boolean isHealthy = health.leaderId() != 0 && health.members().stream().allMatch(each -> each.isCaughtUp());
        metrics.gauge("autopilot.healthy", "Whether all members are alive and caught up.", isHealthy ? 1 : 0);
        metrics.gauge("autopilot.failure_tolerance", "Voters that may still fail.", health.failureTolerance());
        metrics.gauge(
                "server.isLeader", "Whether this member leads.", member.status().role() == RaftRole.LEADER ? 1 : 0);
        String[] labels = {"datacenter", call.environment().datacenter()};
        var totals = new RegistryView(member.store().keys(RegistryModule.NUMBER)).totals();
        metrics.gauge(
                "members.servers", "Members of the cluster.", member.members().size(), labels);
        metrics.gauge("state.nodes", "Nodes in the catalog.", totals.nodes(), labels);
        metrics.gauge("state.services", "Services in the catalog.", totals.services(), labels);
        metrics.gauge("state.service_instances", "Instances of services.", totals.instances(), labels);
        metrics.gauge(
                "state.kv_entries",
                "Keys.",
                new ConsulView(member.store().keys(ConsulModule.NUMBER)).keyCount(),
                labels);
        metrics.counter(
                "rpc.request",
                "Requests of Consul's clients.",
                call.environment().metrics().requests());
        metrics.counter(
                "rpc.request_error",
                "Responses with a status from 500 on.",
                call.environment().metrics().failures());
    }

    private void addRaft(ConsulMetrics metrics, Member member) {
        var own = member.metrics();
        metrics.gauge(
                "raft.last_index", "The last entry of the log.", member.status().lastIndex());
        metrics.gauge(
                "raft.applied_index",
                "The last entry that is applied.",
                member.status().appliedIndex());
        metrics.gauge(
                "raft.peers",
                "Voters.",
                member.members().stream().filter(each -> !each.isLearner()).count());
        metrics.counter(
                "raft.apply",
                "Log entries that were applied.",
                own.apply.values().count());
        metrics.counter("raft.state.candidate", "Elections that this member has begun.", own.elections.votes.sum());
        metrics.counter("raft.state.leader", "Elections that this member has won.", own.elections.won.sum());
        timer(metrics, "raft.commitTime", "Until a write is committed.", own.writeLatencyMetrics.committed.values());
        timer(metrics, "raft.fsm.apply", "To apply a log entry.", own.apply.values());
        timer(metrics, "raft.boltdb.storeLogs", "To sync the log to the disk.", own.journalSync.values());
        own.roundTrips().values().stream()
                .map(Histogram::values)
                .reduce((one, other) -> one.plus(other, 1))
                .ifPresent(all -> timer(metrics, "raft.leader.lastContact", "Round trip to followers.", all));
    }

    private synchronized void timer(ConsulMetrics metrics, String name, String help, Histogram.Values all) {
        long now = System.nanoTime();
        Window window = windows.getOrDefault(name, new Window(null, all, now));
        if (now - window.newerNanos >= WINDOW_NANOS) {
            window = new Window(window.newer, all, now);
        }
        windows.put(name, window);
        metrics.timer(name, help, all, window.older == null ? all : all.plus(window.older, -1));
    }
}
