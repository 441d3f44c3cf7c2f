package io.althing.feature.keys.simulation;

import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.keys.ShardAdmin;
import io.althing.client.keys.ShardedKeys;
import io.althing.client.keys.TransactOptions;
import io.althing.client.kv.Bytes;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// One simulated run of transactions over keys. The seed chooses the keyspace and the isolation
/// level.
///
/// Clients are killed before any of their requests, an operator moves ranges and is killed too, and
/// the time of the clusters leaps, so that versions are collected under readers.

public final class KeysRun {
    private static final int CLUSTERS = 3;
    private static final int CLIENTS = 6;
    private static final int TRANSACTIONS = 50;
    private static final long START_MILLIS = 1_800_000_000_000L;
    private static final long LEAP_MILLIS = 200_000;
    private static final long TICK_NANOS = 20_000_000;

    /// The statistics of one run.
    ///
    /// @param endings the number of transactions, by how they ended
    public record Summary(SortedMap<String, Long> endings, long moves, long dependencies) {}

    private final TurnScheduler scheduler = new TurnScheduler(new SimScheduler(new Randomness(0), TraceListener.NONE));
    private final RandomGenerator random;
    private final boolean isSharded;
    private final List<StoreCluster> clusters = new ArrayList<>();
    private final FaultyKeysNetwork network;
    private final BankAndLists workload;
    private long leapedMillis;
    private int working = CLIENTS;
    private long moves;
    private long dependencies;

    private KeysRun(long seed) {
        random = new SplittableRandom(seed);
        isSharded = seed % 3 != 0;
        for (int i = 0; i < CLUSTERS; i++) {
            long skewMillis = random.nextLong(2_000);
            clusters.add(new StoreCluster(
                    i + 1,
                    scheduler,
                    () -> START_MILLIS
                            + skewMillis
                            + leapedMillis
                            + TimeUnit.NANOSECONDS.toMillis(scheduler.nowNanos())));
        }
        network = new FaultyKeysNetwork(scheduler, random, clusters);
        workload = new BankAndLists(
                "run",
                TransactOptions.defaults()
                        .withTimeout(Duration.ofSeconds(8))
                        .withIsolation(
                                seed % 2 == 0
                                        ? TransactOptions.Isolation.SNAPSHOT
                                        : TransactOptions.Isolation.SERIALIZABLE));
    }

    /// Runs the simulation with one seed.
    ///
    /// @throws AssertionError if there is an anomaly, which the message names
    public static Summary run(long seed) {
        var run = new KeysRun(seed);
        run.tick();
        run.scheduler.start(run::direct);
        run.scheduler.run();
        return new Summary(run.workload.endings(), run.moves, run.dependencies);
    }

    private void tick() {
        clusters.forEach(StoreCluster::cleanUp);
        scheduler.after(TICK_NANOS, this::tick);
    }

    private void direct() {
        ShardAdmin admin = new ShardedKeys(network).admin();
        for (int i = 0; i < CLUSTERS; i++) {
            admin.addCluster("c" + i, List.of(Integer.toString(i)));
            admin.move(Bytes.of(BankAndLists.ZONES.get(i)), Bytes.EMPTY, "c" + i, _ -> {});
        }
        TransactingClient client = TransactingClient.of(network, isSharded);
        workload.open(client);
        network.setFaults(true);
        IntStream.range(0, CLIENTS).forEach(_ -> scheduler.start(this::work));
        while (working > 0) {
            network.pause(10 * TICK_NANOS);
            disturb();
        }
        network.setFaults(false);
        admin.move(Bytes.of("a"), Bytes.of("b"), "c0", _ -> {});
        // After this pause and leap, no request is in flight, and all deadlines have passed.
        scheduler.pause(TimeUnit.SECONDS.toNanos(6));
        leapedMillis += LEAP_MILLIS;
        dependencies = workload.check(client);
        admin.cleanUp();
        leapedMillis += LEAP_MILLIS;
        scheduler.pause(3 * TICK_NANOS);
        clusters.forEach(StoreCluster::check);
        if (!clusters.stream().allMatch(StoreCluster::isIdle)) {
            throw new AssertionError("locks, decisions or old versions are left");
        }
    }

    private void work() {
        var mortal = new MortalNetwork(network);
        TransactingClient client = TransactingClient.of(mortal, isSharded);
        for (int i = 0; i < TRANSACTIONS; i++) {
            mortal.liveFor(random.nextInt(8) == 0 ? random.nextInt(14) : Long.MAX_VALUE);
            workload.runOne(client, random);
        }
        working--;
    }

    private void disturb() {
        if (random.nextInt(12) == 0) {
            leapedMillis += LEAP_MILLIS;
        }
        if (isSharded && random.nextInt(4) == 0) {
            var mortal = new MortalNetwork(network);
            mortal.liveFor(random.nextInt(4) == 0 ? random.nextInt(12) : Long.MAX_VALUE);
            String zone = BankAndLists.ZONES.get(random.nextInt(CLUSTERS));
            try {
                ShardAdmin admin = new ShardedKeys(mortal).admin();
                admin.move(
                        Bytes.of(zone + (random.nextBoolean() ? "" : "/run/bank/3")),
                        Bytes.of(zone + "0"),
                        "c" + random.nextInt(CLUSTERS),
                        _ -> moves++);
                admin.cleanUp();
            } catch (MortalNetwork.Killed | UnavailableException | UnknownOutcomeException _) {
                // The next move finishes this one.
            }
        }
    }
}
