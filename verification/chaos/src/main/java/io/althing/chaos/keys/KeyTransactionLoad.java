package io.althing.chaos.keys;

import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.cluster.WallClocks;
import io.althing.chaos.load.AvailabilityProbe;
import io.althing.chaos.load.ClientHistory;
import io.althing.chaos.load.ClientLoad;
import io.althing.chaos.load.Statistic;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.AlthingException;
import io.althing.client.keys.ShardAdmin;
import io.althing.client.keys.TransactOptions;
import io.althing.client.kv.Bytes;
import io.althing.feature.keys.simulation.BankAndLists;
import io.althing.feature.keys.simulation.MortalNetwork;
import io.althing.feature.keys.simulation.TransactingClient;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A load of transactions that transfer amounts between accounts and append to lists, at both
/// isolation levels. It uses both ordinary keys and keys that are sharded across two clusters.
/// Meanwhile clients die between any two requests, key ranges move between the clusters, and the
/// second cluster is killed too.
public final class KeyTransactionLoad implements ClientLoad {
    private static final int CLIENTS_PER_WORKLOAD = 2;
    private static final long MOVE_NANOS = 2_000_000_000L;
    private static final int MOVES_PER_KILL = 8;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private record Part(BankAndLists workload, boolean isSharded) {}

    private final AvailabilityProbe availabilityProbe;
    private final ChaosCluster second;
    private final List<String> homeEndpoints;
    private final Althing althing;
    private final SplittableRandom random;
    private final List<Part> parts = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final SortedMap<String, Long> endings = new TreeMap<>();
    private final AtomicLong moves = new AtomicLong();
    private int epoch;
    private volatile boolean isWorking;
    private volatile @Nullable Throwable failure;

    public KeyTransactionLoad(
            ChaosCluster home, AvailabilityProbe availabilityProbe, Path root, ServerProgram program, long seed)
            throws IOException {
        Path folder = Files.createDirectories(root.resolve("second-cluster"));
        this.availabilityProbe = availabilityProbe;
        this.second = new ChaosCluster(folder, 1, program, false, WallClocks.ofMachine(folder), 1_000, List.of());
        this.homeEndpoints = home.endpoints();
        this.althing = Althing.connect(homeEndpoints, AlthingOptions.defaults().lazily());
        this.random = new SplittableRandom(seed);
    }

    @Override
    public void start() {
        second.start();
        ShardAdmin admin = althing.shards().admin();
        persist("the map is created", () -> {
            admin.addCluster("home", homeEndpoints);
            admin.addCluster("second", second.endpoints());
            admin.move(Bytes.EMPTY, Bytes.of("n"), "home", _ -> {});
            admin.move(Bytes.of("n"), Bytes.EMPTY, "second", _ -> {});
        });
        resume();
    }

    private static void persist(String what, Runnable requests) {
        Polling.await(what, LIMIT, () -> {
            try {
                requests.run();
                return true;
            } catch (AlthingException _) {
                return false;
            }
        });
    }

    private TransactingClient client(Part part) {
        return TransactingClient.of(althing.shards().network(), part.isSharded);
    }

    @Override
    public void resume() {
        availabilityProbe.start();
        isWorking = true;
        parts.clear();
        for (var isolation : TransactOptions.Isolation.values()) {
            var options = TransactOptions.defaults().withIsolation(isolation).withTimeout(Duration.ofSeconds(4));
            parts.add(new Part(new BankAndLists(++epoch + "-" + isolation, options), true));
            parts.add(new Part(new BankAndLists(++epoch + "-" + isolation, options), false));
        }
        parts.forEach(part -> persist("the bank opens", () -> part.workload.open(client(part))));
        parts.forEach(part ->
                IntStream.range(0, CLIENTS_PER_WORKLOAD).forEach(_ -> repeat(work(part, random.split()))));
        SplittableRandom operator = random.split();
        repeat(() -> disturb(operator));
    }

    private void repeat(Runnable step) {
        threads.add(Thread.ofVirtual()
                .uncaughtExceptionHandler((_, e) -> failure = e)
                .start(() -> {
                    while (isWorking) {
                        step.run();
                    }
                }));
    }

    private Runnable work(Part part, RandomGenerator own) {
        var mortal = new MortalNetwork(althing.shards().network());
        TransactingClient client = TransactingClient.of(mortal, part.isSharded);
        return () -> {
            mortal.liveFor(own.nextInt(20) == 0 ? own.nextInt(14) : Long.MAX_VALUE);
            part.workload.runOne(client, own);
        };
    }

    private void disturb(RandomGenerator own) {
        LockSupport.parkNanos(own.nextLong(MOVE_NANOS));
        if (own.nextInt(MOVES_PER_KILL) == 0) {
            second.member(0).kill();
            second.member(0).start();
        }
        String target = own.nextBoolean() ? "home" : "second";
        persist(
                "a range moves",
                () -> althing.shards()
                        .admin()
                        .move(Bytes.of("m"), Bytes.of("n"), target, _ -> moves.incrementAndGet()));
    }

    @Override
    public ClientHistory quiesce() {
        isWorking = false;
        Polling.await("the clients stop", LIMIT, () -> threads.stream().noneMatch(Thread::isAlive));
        threads.clear();
        availabilityProbe.stopAndForget();
        // Wait until the deadlines of all commits in flight have passed, so that none takes effect during the
        // check.
        LockSupport.parkNanos(Duration.ofSeconds(5).toNanos());
        var checks = new AtomicLong();
        for (Part part : parts) {
            persist("all keys are read", () -> checks.addAndGet(part.workload.check(client(part))));
            part.workload
                    .endings()
                    .forEach((ending, count) -> endings.merge("transactions " + ending, count, Long::sum));
        }
        return () -> new ClientHistory.CheckCounts(checks.get(), 0);
    }

    @Override
    public @Nullable Throwable failure() {
        return failure;
    }

    @Override
    public List<Statistic> figures() {
        return Stream.concat(
                        endings.entrySet().stream().map(each -> Statistic.of(each.getKey(), each.getValue())),
                        Stream.of(Statistic.of("slices moved", moves.get())))
                .toList();
    }

    @Override
    public void close() {
        isWorking = false;
        second.close();
        althing.close();
    }
}
