package io.althing.bench.coordination;

import io.althing.bench.client.ClosedLoop;
import io.althing.bench.client.Timing;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.ProcessUsage;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.bench.zookeeper.LoadSession;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.CreateRequest;

/// A trial in which all clients of ZooKeeper's protocol connect at the same time. Then all their
/// connections break, as when a switch fails, and they reconnect to other members.
public final class SessionStormTrial implements Trial {
    private static final double LIMIT_SECONDS = 300;

    @Override
    public String label() {
        return "session-storm";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "%,d sessions with an ephemeral node each, %,d requests outstanding",
                scale.sessions(),
                scale.loadProfile().outstanding());
    }

    @Override
    public Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ZOOKEEPER);
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        long startNanos = System.nanoTime();
        while (Timing.secondsSince(startNanos) < scale.loadProfile().warmUpSeconds()) {
            new Storm(benchCluster, scale).measure();
        }
        return new Storm(benchCluster, scale).measure();
    }

    /// One run of the trial.
    private static final class Storm {
        private final BenchCluster benchCluster;
        private final LoadSession[] sessions;
        private final int underWay;

        Storm(BenchCluster benchCluster, Scale scale) {
            this.benchCluster = benchCluster;
            this.sessions = new LoadSession[scale.sessions()];
            this.underWay = scale.loadProfile().outstanding();
        }

        List<Measurement> measure() throws IOException {
            ProcessUsage before = benchCluster.usage();
            double openSeconds = forEach("opening sessions", this::open);
            double createSeconds = forEach("creating ephemeral nodes", this::create);
            for (LoadSession session : sessions) {
                session.disconnect();
            }
            double againSeconds = forEach("continuing sessions", this::reconnect);
            double endSeconds = forEach("ending sessions", this::end);
            ProcessUsage used = benchCluster.usage().since(before);
            return List.of(
                    Measurement.higher("sessions opened/s", sessions.length / openSeconds),
                    Measurement.higher("ephemeral nodes created/s", sessions.length / createSeconds),
                    Measurement.higher("sessions continued at another member/s", sessions.length / againSeconds),
                    Measurement.higher("sessions ended/s, with their nodes", sessions.length / endSeconds),
                    Measurement.lower(
                            "CPU µs of all members, for each session", used.cpuNanos() / 1e3 / sessions.length));
        }

        private double forEach(String what, IntFunction<CompletionStage<?>> task) throws IOException {
            return ClosedLoop.run(what, sessions.length, underWay, LIMIT_SECONDS, task);
        }

        private String member(int number) {
            return benchCluster
                    .endpoints()
                    .get(number % benchCluster.endpoints().size());
        }

        private CompletionStage<?> open(int number) {
            return LoadSession.open(member(number), _ -> {}).thenAccept(session -> sessions[number] = session);
        }

        private CompletionStage<?> reconnect(int number) {
            return LoadSession.open(member(number + 1), sessions[number].identity(), _ -> {})
                    .thenAccept(session -> sessions[number] = session);
        }

        private CompletionStage<?> create(int number) {
            return sessions[number].request(
                    OpCode.create,
                    new CreateRequest(
                            "/client-" + number,
                            new byte[0],
                            ZooDefs.Ids.OPEN_ACL_UNSAFE,
                            CreateMode.EPHEMERAL.toFlag()));
        }

        private CompletionStage<?> end(int number) {
            // Ignore a failure: the server closes the connection of an ended session, possibly before the response
            // arrives.
            return sessions[number].request(OpCode.closeSession).handle((_, _) -> true);
        }
    }
}
