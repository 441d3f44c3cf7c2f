package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.error.ConflictException;
import io.althing.client.keys.KeyContention;
import io.althing.client.keys.KeyTransaction;
import io.althing.client.keys.ShardAdmin;
import io.althing.client.keys.TransactOptions;
import io.althing.client.keys.TransactionBody;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The cases of Kleppmann's Hermitage, for each level and mode, in one cluster and across two. Each
/// has an anomaly exactly where Hermitage reports one for PostgreSQL's level of the same strength.

@Tag("thorough")
class HermitageTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final AtomicInteger TABLES = new AtomicInteger();

    private static TestCluster home;
    private static TestCluster second;
    private static Althing althing;

    /// @param steps each is a session and what it does. The table begins with the rows 1 = 10 and 2
    ///     = 20
    private record Case(String name, boolean isAllowedBySnapshots, String steps, Predicate<Schedule> isAnomaly) {}

    private static final List<Case> CASES = List.of(
            new Case(
                    "G0",
                    false,
                    "1 put 1 11, 2 put 1 12, 1 put 2 21, 1 commit, 2 put 2 22, 2 commit, 3 scan, 3 commit",
                    run -> !List.of("11 21", "12 22").contains(run.read(3))),
            new Case(
                    "G1a",
                    false,
                    "1 put 1 101, 2 scan, 1 abort, 2 scan, 2 commit",
                    run -> run.read(2).contains("101")),
            new Case(
                    "G1b",
                    false,
                    "1 put 1 101, 2 scan, 1 put 1 11, 1 commit, 2 scan, 2 commit",
                    run -> run.read(2).contains("101")),
            new Case(
                    "G1c",
                    false,
                    "1 put 1 11, 2 put 2 22, 1 get 2, 2 get 1, 1 commit, 2 commit",
                    run -> run.read(1).equals("22") || run.read(2).equals("11")),
            new Case(
                    "OTV",
                    false,
                    "1 put 1 11, 1 put 2 19, 2 put 1 12, 1 commit, 3 get 1, 2 put 2 18,"
                            + " 3 get 2, 2 commit, 3 scan, 3 commit",
                    run -> !run.read(3).equals("11 19 11 19")),
            new Case(
                    "PMP",
                    false,
                    "1 scan, 2 put 3 30, 2 commit, 1 scan, 1 commit",
                    run -> run.read(1).contains("30")),
            new Case(
                    "PMP, write predicate",
                    false,
                    "1 raise 10, 2 remove 20, 1 commit, 2 commit",
                    Schedule::haveAllCommitted),
            new Case(
                    "P4",
                    false,
                    "1 get 1, 2 get 1, 1 put 1 11, 2 put 1 11, 1 commit, 2 commit",
                    Schedule::haveAllCommitted),
            new Case(
                    "G-single",
                    false,
                    "1 get 1, 2 get 1, 2 get 2, 2 put 1 12, 2 put 2 18, 2 commit, 1 get 2, 1 commit",
                    run -> !run.read(1).equals("10 20")),
            new Case(
                    "G-single, predicate",
                    false,
                    "1 scan, 2 scan, 2 put 1 12, 2 commit, 1 scan, 1 commit",
                    run -> run.read(1).contains("12")),
            new Case(
                    "G-single, write predicate",
                    false,
                    "1 get 1, 2 scan, 2 put 1 12, 2 put 2 18, 2 commit, 1 remove 20, 1 commit",
                    Schedule::haveAllCommitted),
            new Case(
                    "G2-item",
                    true,
                    "1 get 1, 1 get 2, 2 get 1, 2 get 2, 1 put 1 11, 2 put 2 21, 1 commit, 2 commit",
                    Schedule::haveAllCommitted),
            new Case(
                    "G2",
                    true,
                    "1 scan, 2 scan, 1 put 3 30, 2 put 4 42, 1 commit, 2 commit",
                    Schedule::haveAllCommitted),
            new Case(
                    "G2, two edges",
                    true,
                    "1 scan, 2 get 2, 2 put 2 25, 2 commit, 3 scan, 3 commit, 1 put 1 0, 1 commit",
                    Schedule::haveAllCommitted));

    @BeforeAll
    static void start() {
        home = TestCluster.start(1);
        second = TestCluster.start(1);
        althing = home.connect();
        ShardAdmin admin = althing.shards().admin();
        admin.addCluster("home", List.of(home.endpoint(0).toString()));
        admin.addCluster("second", List.of(second.endpoint(0).toString()));
        admin.move(Bytes.EMPTY, Bytes.of("n"), "home", _ -> {});
        admin.move(Bytes.of("n"), Bytes.EMPTY, "second", _ -> {});
    }

    @AfterAll
    static void stop() {
        althing.close();
        home.close();
        second.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anomaliesAreThoseOfPostgreSql(boolean isSharded) throws Exception {
        for (var isolation : TransactOptions.Isolation.values()) {
            var optimistic = TransactOptions.defaults()
                    .withIsolation(isolation)
                    .withAttemptsMax(1)
                    .withTimeout(LIMIT);
            for (TransactOptions options : List.of(optimistic, optimistic.pessimistic())) {
                for (Case each : CASES) {
                    var schedule = new Schedule(isSharded, options);
                    schedule.run(each.steps);
                    assertThat(schedule.committed)
                            .as("%s with %s", each.name, options)
                            .isNotEmpty();
                    assertThat(each.isAnomaly.test(schedule))
                            .as("%s with %s: %s", each.name, options, schedule.reads)
                            .isEqualTo(each.isAllowedBySnapshots && isolation == TransactOptions.Isolation.SNAPSHOT);
                }
            }
        }
    }

    /// Runs each session in a thread of its own, and takes the next step when all are idle or wait
    /// for a lock.
    private static final class Schedule {
        final Map<Integer, List<String>> reads = new ConcurrentHashMap<>();
        final Set<Integer> committed = ConcurrentHashMap.newKeySet();
        private final Map<Integer, BlockingQueue<String[]>> steps = new TreeMap<>();
        private final Map<Integer, AtomicInteger> pending = new ConcurrentHashMap<>();
        private final Map<Integer, Future<?>> sessions = new TreeMap<>();
        private final int table = TABLES.incrementAndGet();
        private final boolean isSharded;
        private final TransactOptions options;

        Schedule(boolean isSharded, TransactOptions options) {
            this.isSharded = isSharded;
            this.options = options;
        }

        String read(int session) {
            return String.join(" ", reads.get(session));
        }

        boolean haveAllCommitted() {
            return committed.equals(sessions.keySet());
        }

        /// Odd rows are in one cluster, and even rows in the other.
        private String key(String row) {
            return (Integer.parseInt(row) % 2 == 1 ? "a/" : "z/") + table + "/" + row;
        }

        private <X extends Exception> void transact(TransactOptions chosen, TransactionBody<Boolean, X> body) throws X {
            var _ = isSharded ? althing.shards().transact(chosen, body) : althing.transact(chosen, body);
        }

        void run(String script) throws Exception {
            transact(options, tx -> {
                tx.put(key("1"), "10");
                tx.put(key("2"), "20");
                return true;
            });
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (String step : script.split(", ", -1)) {
                    String[] words = step.split(" ", -1);
                    int session = Integer.parseInt(words[0]);
                    var queue = steps.computeIfAbsent(session, _ -> new LinkedBlockingQueue<>());
                    pending.computeIfAbsent(session, _ -> new AtomicInteger()).incrementAndGet();
                    queue.add(words);
                    sessions.computeIfAbsent(session, _ -> threads.submit(() -> work(session, queue)));
                    long endNanos = System.nanoTime() + LIMIT.toNanos();
                    while (!isSettled()) {
                        assertThat(endNanos - System.nanoTime()).as(step).isPositive();
                    }
                }
                for (Future<?> each : sessions.values()) {
                    each.get();
                }
            }
        }

        private boolean isSettled() {
            List<String> waiting = althing.shards().admin().contention("").transactions().stream()
                    .filter(open -> !open.waitsFor().isEmpty())
                    .map(KeyContention.Open::label)
                    .toList();
            return sessions.keySet().stream()
                    .allMatch(session -> sessions.get(session).isDone()
                            || pending.get(session).get() == 0
                            || waiting.contains(table + "/" + session));
        }

        private boolean work(int session, BlockingQueue<String[]> queue) throws InterruptedException {
            List<String> values = reads.computeIfAbsent(session, _ -> new CopyOnWriteArrayList<>());
            try {
                transact(options.withLabel(table + "/" + session), tx -> {
                    for (String[] step = queue.take(); !step[1].equals("commit"); step = queue.take()) {
                        execute(tx, step, values);
                        pending.get(session).decrementAndGet();
                    }
                    return true;
                });
                return committed.add(session);
            } catch (ConflictException | CancellationException _) {
                return false;
            }
        }

        private List<KeyValue> scan(KeyTransaction tx) {
            return Stream.of("a/", "z/")
                    .flatMap(zone -> tx.scan(Keys.prefix(zone + table + "/")).stream())
                    .toList();
        }

        private void execute(KeyTransaction tx, String[] step, List<String> values) {
            switch (step[1]) {
                case "get" ->
                    values.add(tx.get(key(step[2])).orElseThrow().value().utf8());
                case "scan" -> scan(tx).forEach(row -> values.add(row.value().utf8()));
                case "put" -> tx.put(key(step[2]), step[3]);
                case "raise" ->
                    scan(tx).forEach(row -> tx.put(
                            row.key().utf8(),
                            Integer.toString(Integer.parseInt(row.value().utf8()) + Integer.parseInt(step[2]))));
                case "remove" ->
                    scan(tx).stream()
                            .filter(row -> row.value().utf8().equals(step[2]))
                            .forEach(row -> tx.delete(row.key()));
                default -> throw new CancellationException(step[1]);
            }
        }
    }
}
