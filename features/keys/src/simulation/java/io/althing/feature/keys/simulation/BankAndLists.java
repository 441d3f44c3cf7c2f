package io.althing.feature.keys.simulation;

import io.althing.client.error.AlthingException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.keys.KeyTransaction;
import io.althing.client.keys.TransactOptions;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A workload of two kinds of random transactions, with the check of their results. Thread-safe.
///
/// Transfers must preserve the total balance of a bank, in which an empty account is deleted.
/// Appends to lists are checked by [AppendHistory]. Both kinds have keys in each of three zones,
/// which can be in different clusters.

public final class BankAndLists {
    /// The zones, each given as the first letter of its keys.
    public static final List<String> ZONES = List.of("a", "m", "x");

    private static final int ACCOUNTS = 6;
    private static final long MONEY = 12;
    private static final int LISTS = 6;

    /// The number of append transactions after which new lists are started, so that the lists stay
    /// short.
    private static final int GENERATION = 60;

    private final String name;
    private final TransactOptions options;
    private final AtomicLong ticks = new AtomicLong();
    private final AtomicLong begun = new AtomicLong();
    private final Queue<AppendHistory.Attempt> attempts = new ConcurrentLinkedQueue<>();
    private final Map<String, LongAdder> endings = new ConcurrentHashMap<>();

    /// @param name a name that becomes part of all keys of this workload
    public BankAndLists(String name, TransactOptions options) {
        this.name = name;
        this.options = options;
    }

    private String key(String kind, int number) {
        return prefix(kind, number % ZONES.size()) + number;
    }

    private String prefix(String kind, int zone) {
        return ZONES.get(zone) + "/" + name + "/" + kind + "/";
    }

    private List<KeyValue> scan(KeyTransaction tx, String kind) {
        return IntStream.range(0, ZONES.size())
                .boxed()
                .flatMap(zone -> tx.scan(Keys.prefix(prefix(kind, zone))).stream())
                .toList();
    }

    /// Creates the bank with its initial money, unless it exists.
    public void open(TransactingClient client) {
        client.transact(options, tx -> {
            if (scan(tx, "bank").isEmpty()) {
                tx.put(Bytes.of(key("bank", 0)), Bytes.of(MONEY));
            }
        });
    }

    /// Runs one random transaction, during which the client may be killed.
    ///
    /// @throws AssertionError if the transaction reads a wrong total balance
    public void runOne(TransactingClient client, RandomGenerator random) {
        TransactOptions chosen = random.nextInt(3) == 0 ? options.pessimistic() : options;
        long seed = random.nextLong();
        String ending = "committed";
        try {
            switch (random.nextInt(6)) {
                case 0 -> audit(client);
                case 1, 2 -> client.transact(chosen, tx -> transfer(tx, new SplittableRandom(seed)));
                default -> append(client, chosen, seed);
            }
        } catch (MortalNetwork.Killed _) {
            ending = "whose client was killed";
        } catch (AlthingException e) {
            ending = e instanceof UnknownOutcomeException ? "with an unknown outcome" : "failed";
        }
        endings.computeIfAbsent(ending, _ -> new LongAdder()).increment();
    }

    /// Returns how many transactions have ended in each way.
    public SortedMap<String, Long> endings() {
        var counts = new TreeMap<String, Long>();
        endings.forEach((ending, count) -> counts.put(ending, count.sum()));
        return counts;
    }

    private void audit(TransactingClient client) {
        client.transact(options, tx -> {
            List<KeyValue> accounts = scan(tx, "bank");
            if (accounts.stream().mapToLong(account -> account.value().asLong()).sum() != MONEY) {
                throw new AssertionError("the bank does not have " + MONEY + ": " + accounts);
            }
        });
    }

    private void transfer(KeyTransaction tx, RandomGenerator random) {
        int first = random.nextInt(ACCOUNTS);
        String from = key("bank", first);
        String to = key("bank", (first + random.nextInt(1, ACCOUNTS)) % ACCOUNTS);
        long has = read(tx, from, random).map(found -> found.value().asLong()).orElse(0L);
        long other = read(tx, to, random).map(found -> found.value().asLong()).orElse(0L);
        long kept = random.nextInt(3) == 0 ? 0 : random.nextLong(has + other + 1);
        setBalance(tx, from, kept);
        setBalance(tx, to, has + other - kept);
    }

    private static void setBalance(KeyTransaction tx, String account, long balance) {
        if (balance == 0) {
            tx.delete(account);
        } else {
            tx.put(Bytes.of(account), Bytes.of(balance));
        }
    }

    private static Optional<KeyValue> read(KeyTransaction tx, String key, RandomGenerator random) {
        return random.nextInt(3) == 0 ? tx.getForUpdate(key) : tx.get(key);
    }

    private void append(TransactingClient client, TransactOptions chosen, long seed) {
        String kind = "list/" + begun.incrementAndGet() / GENERATION;
        long began = ticks.incrementAndGet();
        var tried = new ArrayList<AppendHistory.Attempt>();
        var ending = AppendHistory.Ending.UNKNOWN;
        try {
            client.transact(chosen, tx -> {
                tried.add(new AppendHistory.Attempt(
                        ticks.incrementAndGet(),
                        AppendHistory.Ending.FAILED,
                        new TreeMap<>(),
                        new TreeSet<>(),
                        began,
                        0));
                readAndAppend(tx, kind, tried.getLast(), new SplittableRandom(seed));
            });
            ending = AppendHistory.Ending.COMMITTED;
        } catch (AlthingException e) {
            ending = e instanceof UnknownOutcomeException ? ending : AppendHistory.Ending.FAILED;
            throw e;
        } finally {
            var last = tried.removeLast();
            attempts.addAll(tried);
            attempts.add(new AppendHistory.Attempt(
                    last.element(), ending, last.reads(), last.appended(), began, ticks.incrementAndGet()));
        }
    }

    private void readAndAppend(KeyTransaction tx, String kind, AppendHistory.Attempt attempt, RandomGenerator random) {
        if (random.nextInt(5) == 0) {
            // A list that a scan does not find is empty, so a phantom is an anti-dependency.
            IntStream.range(0, LISTS).forEach(list -> attempt.reads().put(key(kind, list), List.of()));
            scan(tx, kind).forEach(found -> attempt.reads().put(found.key().utf8(), elements(found)));
        }
        for (int left = random.nextInt(1, 5); left > 0; left--) {
            String key = key(kind, random.nextInt(LISTS));
            if (!attempt.appended().contains(key)) {
                Optional<KeyValue> found = read(tx, key, random);
                attempt.reads()
                        .putIfAbsent(key, found.map(BankAndLists::elements).orElse(List.of()));
                if (random.nextBoolean()) {
                    attempt.appended().add(key);
                    tx.put(key, found.map(list -> list.value().utf8() + " ").orElse("") + attempt.element());
                }
            }
        }
    }

    private static List<Long> elements(KeyValue list) {
        return Stream.of(list.value().utf8().split(" ", -1)).map(Long::valueOf).toList();
    }

    /// Checks the final state, and returns the number of dependencies checked. Call this when no
    /// transaction is running any more.
    ///
    /// @throws AssertionError if there is an anomaly, which the message names
    public long check(TransactingClient client) {
        audit(client);
        var lists = new TreeMap<String, List<Long>>();
        client.transact(
                options,
                tx -> scan(tx, "list").forEach(found -> lists.put(found.key().utf8(), elements(found))));
        return AppendHistory.check(attempts, lists, options.isolation() == TransactOptions.Isolation.SERIALIZABLE);
    }
}
