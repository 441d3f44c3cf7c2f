package io.althing.chaos.migration;

import io.althing.api.v1.BeginMigrationRequest;
import io.althing.api.v1.Migration.Move;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.MoveMigrationRequest;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.cli.migrate.engine.Transfer;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// What the simulated migrations of keys and of services share: the time, the cluster with the
/// migration's record, and the trace.
abstract class MigrationWorld {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    final SimScheduler scheduler;
    final RandomGenerator random;
    final ClusterModel cluster;
    int requestsPerLoss = 150;
    boolean hasFaults = true;

    private final long seed;
    private final List<String> trace = new ArrayList<>();
    private final SortedMap<String, Integer> counts = new TreeMap<>();

    MigrationWorld(long seed) {
        var randomness = new Randomness(seed);
        this.seed = seed;
        this.scheduler = new SimScheduler(randomness, TraceListener.NONE);
        this.random = randomness.of("migration", 0);
        this.cluster = new ClusterModel(scheduler::nowMillis);
    }

    abstract void run();

    abstract boolean isOver();

    abstract Transfer transfer(Ledger ledger, SimulatedFollower follower);

    /// Returns how often any side has restarted.
    abstract int restarts();

    /// Checks what must hold after each request of a follower.
    abstract void check();

    abstract void keep(MigrationItem replaced);

    /// Runs the simulation, and returns how often each kind of event has happened.
    SortedMap<String, Integer> countEvents() {
        try {
            run();
            return counts;
        } catch (AssertionError e) {
            throw new AssertionError(
                    e.getMessage() + ", with the seed " + seed + " at " + scheduler.nowNanos() / MILLI + " ms, after:\n"
                            + String.join("\n", trace.subList(Math.max(0, trace.size() - 14), trace.size())),
                    e);
        }
    }

    void begin(String kind) {
        ClusterModel.call(
                cluster.service::begin,
                BeginMigrationRequest.newBuilder()
                        .setName("old")
                        .setKind(kind)
                        .setSource("model")
                        .build());
    }

    void note(String event) {
        trace.add(scheduler.nowNanos() / MILLI + " ms: " + event);
        counts.merge(event.replaceAll("\\d+", "N"), 1, Integer::sum);
    }

    void every(long meanNanos, Runnable action) {
        scheduler.after(random.nextLong(2 * meanNanos), () -> {
            action.run();
            every(meanNanos, action);
        });
    }

    void restartCluster() {
        note("the cluster restarts");
        cluster.isUp = false;
        cluster.life++;
        scheduler.after(random.nextLong(SECOND), () -> cluster.isUp = true);
    }

    void move(Move move) {
        move(move, random.nextLong(500, 10_000));
    }

    void move(Move move, long timeoutMillis) {
        note("the operator asks for " + move);
        ClusterModel.call(
                cluster.service::move,
                MoveMigrationRequest.newBuilder()
                        .setName("old")
                        .setMove(move)
                        .setTimeoutMillis(timeoutMillis)
                        .build());
    }
}
