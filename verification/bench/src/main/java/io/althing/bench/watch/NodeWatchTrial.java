package io.althing.bench.watch;

import io.althing.bench.client.AsyncFailures;
import io.althing.bench.client.ClosedLoop;
import io.althing.bench.client.LatencyRecorder;
import io.althing.bench.client.Timing;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.bench.zookeeper.LoadSession;
import io.althing.client.concurrent.Background;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.WatcherEvent;

/// Measures the events of persistent watches in ZooKeeper's protocol. Either all sessions watch one
/// node, or many nodes have one watch each. The next write is sent when the watches of the previous
/// one have fired.
public final class NodeWatchTrial implements Trial {
    private static final double SETUP_SECONDS = 300;
    private final boolean isOneNode;

    public NodeWatchTrial(boolean isOneNode) {
        this.isOneNode = isOneNode;
    }

    @Override
    public String label() {
        return isOneNode ? "node-fan-out" : "node-watch-each";
    }

    @Override
    public String title(Scale scale) {
        LoadProfile loadProfile = scale.loadProfile();
        return isOneNode
                ? String.format(
                        Locale.ROOT, "%,d sessions watch a node of %d B", scale.watchers(), loadProfile.valueBytes())
                : String.format(
                        Locale.ROOT,
                        "%,d nodes of %d B with a watch each, %d sessions, %d writes outstanding",
                        scale.watchers(),
                        loadProfile.valueBytes(),
                        loadProfile.connections(),
                        loadProfile.outstanding());
    }

    @Override
    public Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ZOOKEEPER);
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        int nodes = isOneNode ? 1 : scale.watchers();
        int sessions = isOneNode ? scale.watchers() : scale.loadProfile().connections();
        WatchRounds rounds = new WatchRounds(benchCluster, scale.loadProfile(), "/" + label() + "-", nodes, sessions);
        LatencyRecorder events = rounds.run();
        return List.of(
                Measurement.higher("events/s", events.perSecond()),
                Measurement.lower("request of a write to its event p50, ms", events.millis(50)),
                Measurement.lower("request of a write to its event p99, ms", events.millis(99)));
    }

    /// One run of the trial. Once writes begin, only the event loop that all sessions share may
    /// access its fields.
    private static final class WatchRounds {
        private final LoadProfile loadProfile;
        private final String prefix;
        private final LoadSession[] sessions;
        private final int[] missing;
        private final long[] sentNanos;
        private final int watchesPerNode;
        private final byte[] value;
        private final LatencyRecorder latencyRecorder = new LatencyRecorder("events");
        private final AsyncFailures asyncFailures = new AsyncFailures();
        private final CompletableFuture<Void> end = new CompletableFuture<>();
        /// The number of concurrent writes. A write of node `n` is followed by one of node `n +
        /// step`, so that no node has two writes in flight.
        private final int step;

        private final long startNanos;
        private boolean isCounting;

        WatchRounds(BenchCluster benchCluster, LoadProfile loadProfile, String prefix, int nodes, int sessionCount)
                throws IOException {
            this.loadProfile = loadProfile;
            this.prefix = prefix;
            this.sessions = new LoadSession[sessionCount];
            this.missing = new int[nodes];
            this.sentNanos = new long[nodes];
            this.watchesPerNode = nodes == 1 ? sessionCount : 1;
            this.value = new byte[loadProfile.valueBytes()];
            this.step = Math.min(loadProfile.outstanding(), nodes);
            List<String> members = benchCluster.endpoints();
            int underWay = loadProfile.outstanding();
            ClosedLoop.run(
                    "opening sessions",
                    sessionCount,
                    underWay,
                    SETUP_SECONDS,
                    i -> LoadSession.open(members.get(i % members.size()), this::event)
                            .thenAccept(session -> sessions[i] = session));
            ClosedLoop.run("creating nodes", nodes, underWay, SETUP_SECONDS, this::create);
            ClosedLoop.run("adding watches", Math.max(nodes, sessionCount), underWay, SETUP_SECONDS, this::watch);
            this.startNanos = System.nanoTime();
        }

        private CompletableFuture<Void> create(int node) {
            return session(node)
                    .request(
                            OpCode.create,
                            new CreateRequest(
                                    prefix + node, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT.toFlag()));
        }

        private CompletableFuture<Void> watch(int number) {
            return session(number)
                    .request(
                            OpCode.addWatch,
                            new AddWatchRequest(prefix + number % missing.length, AddWatchMode.PERSISTENT.getMode()));
        }

        private LoadSession session(int number) {
            return sessions[number % sessions.length];
        }

        LatencyRecorder run() throws IOException {
            for (int node = 0; node < step; node++) {
                write(node);
            }
            asyncFailures.await(
                    end,
                    loadProfile.warmUpSeconds() + loadProfile.seconds() + AsyncFailures.LIMIT_SECONDS,
                    () -> "a watch has not fired");
            return latencyRecorder;
        }

        /// Writes a node. It uses the session after the one that watches the node, so that the
        /// write goes to another member.
        private void write(int node) {
            missing[node] = watchesPerNode;
            sentNanos[node] = System.nanoTime();
            Background.logFailure(session(node + 1)
                    .request(OpCode.setData, new SetDataRequest(prefix + node, value, -1))
                    .whenComplete((_, cause) -> {
                        if (cause != null) {
                            asyncFailures.fail("a write failed", cause);
                        }
                    }));
        }

        private void event(WatcherEvent event) {
            int node = Integer.parseInt(event.getPath().substring(prefix.length()));
            latencyRecorder.record(sentNanos[node]);
            missing[node]--;
            if (missing[node] == 0 && !isOver()) {
                write(node + step < missing.length ? node + step : node % step);
            }
        }

        private boolean isOver() {
            double seconds = Timing.secondsSince(startNanos) - loadProfile.warmUpSeconds();
            if (!isCounting && seconds >= 0) {
                isCounting = true;
                latencyRecorder.begins();
            } else if (isCounting && seconds >= loadProfile.seconds() && !end.isDone()) {
                latencyRecorder.ends();
                end.complete(null);
            }
            return end.isDone();
        }
    }
}
