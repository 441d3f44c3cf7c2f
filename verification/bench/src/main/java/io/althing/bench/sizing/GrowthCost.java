package io.althing.bench.sizing;

import io.althing.bench.client.ClosedLoop;
import io.althing.bench.client.NamedFlags;
import io.althing.bench.client.TimedWait;
import io.althing.bench.client.Timing;
import io.althing.bench.system.AlthingSystem;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Implements `./althing bench cost`. For each feature, it measures the write rate and the memory
/// of a new member, first with few and then with many items.
public final class GrowthCost {
    private static final Map<String, String> DEFAULTS =
            Map.of("--features", "all", "--few", "10000", "--many", "1000000", "--seconds", "60", "--warm-up", "2");
    private static final double MIB = 1 << 20;
    private static final double LIMIT_SECONDS = 120;
    private static final int ROUND_ITEMS_MIN = 200;
    private static final int ROUND_ITEMS_MAX = 2_000;
    private static final double ROUND_SECONDS = 0.3;
    private static final int ROUNDS = 5;
    private static final int FILL_STEP = 10_000;
    private static final int FILL_OUTSTANDING = 800;

    private final BenchCluster member;
    private final GrowingFeature feature;
    private final NamedFlags flags;
    private final AtomicInteger items = new AtomicInteger();
    private int nextOfRounds;

    private GrowthCost(BenchCluster member, GrowingFeature feature, NamedFlags flags) {
        this.member = member;
        this.feature = feature;
        this.flags = flags;
        this.nextOfRounds = Math.max(flags.number("--few"), flags.number("--many"));
    }

    /// Runs the measurements, and prints a Markdown table.
    ///
    /// @param arguments the arguments after the word `cost`
    /// @throws IllegalArgumentException if an argument is wrong
    /// @throws IOException if a member stops
    public static void run(List<String> arguments, Path program, List<String> jvmOptions, Consumer<String> out)
            throws IOException {
        var flags = new NamedFlags(arguments, DEFAULTS);
        List<String> features = flags.choice("--features", FeatureItems.NAMES);
        List.of("--few", "--many", "--seconds", "--warm-up").forEach(flags::number);
        // Turn off the C2 compiler. It would still be busy at the first size and done at the second, which would
        // distort the comparison.
        var options = new ArrayList<>(List.of("-Xmx4g", "-XX:TieredStopAtLevel=1"));
        options.addAll(jvmOptions);
        var althing = new AlthingSystem(program, SystemApi.ALTHING, options);
        out.accept("Options of the member's JVM: `" + String.join(" ", options) + "`\n");
        out.accept("| feature | items | added per second | heap, MiB | resident, MiB |");
        out.accept("|---|--:|--:|--:|--:|");
        for (String name : features) {
            Path folder = Files.createTempDirectory("althing-bench");
            List<Integer> ports = FreePorts.take(FeatureItems.PROTOCOLS.size());
            try (BenchCluster member = althing.start(folder, 1, _ -> protocolFlags(ports));
                    var clients = new FeatureItems(member.endpoints().getFirst(), ports)) {
                new GrowthCost(member, clients.of(name), flags).measure(name, out);
                // Kill the member first, so that closing the clients need not end their sessions one by one.
                member.kill(0);
            } finally {
                FileTrees.delete(folder);
            }
        }
    }

    private static List<String> protocolFlags(List<Integer> ports) {
        var flags = new ArrayList<>(List.of("--protocols=" + String.join(",", FeatureItems.PROTOCOLS)));
        for (int i = 0; i < ports.size(); i++) {
            flags.add("--" + FeatureItems.PROTOCOLS.get(i) + "-listen-urls=tcp://127.0.0.1:" + ports.get(i));
        }
        return flags;
    }

    private void measure(String name, Consumer<String> out) throws IOException {
        for (int wanted : List.of(flags.number("--few"), flags.number("--many"))) {
            boolean isFirst = items.get() == 0;
            String error = fill(wanted);
            long residentBytes = member.usage(0).residentBytes();
            long heapBytes = member.liveHeapBytes(0);
            String rate = error.isEmpty()
                    ? String.format(Locale.ROOT, "%,.0f", rate(isFirst ? flags.number("--warm-up") : 0))
                    : "ended by " + error;
            out.accept(String.format(
                    Locale.ROOT,
                    "| %s | %,d | %s | %,.0f | %,.0f |",
                    name,
                    items.get(),
                    rate,
                    heapBytes / MIB,
                    residentBytes / MIB));
            if (!error.isEmpty()) {
                return;
            }
        }
    }

    /// Adds items until there are `wanted` of them or the time is over. Returns the message of the
    /// first error, or an empty string.
    private String fill(int wanted) {
        long fromNanos = System.nanoTime();
        int batch = feature.batch();
        try {
            while (items.get() < wanted && Timing.secondsSince(fromNanos) < flags.number("--seconds")) {
                int first = items.get();
                int end = Math.min(wanted, first + FILL_STEP);
                int requests = Math.ceilDiv(end - first, batch);
                ClosedLoop.run("filling", requests, FILL_OUTSTANDING / batch, LIMIT_SECONDS, i -> {
                    int from = first + i * batch;
                    int to = Math.min(end, from + batch);
                    return feature.filling().add(from, to).thenRun(() -> items.addAndGet(to - from));
                });
            }
            return "";
        } catch (IOException e) {
            Throwable cause = e;
            while (cause.getCause() instanceof Throwable deeper && deeper.getMessage() != null) {
                cause = deeper;
            }
            return String.valueOf(cause.getMessage()).replaceAll("[\\s|]+", " ");
        }
    }

    /// Runs rounds until the warm-up has passed, and returns the median rate of the last five.
    private double rate(double warmUpSeconds) throws IOException {
        long fromNanos = System.nanoTime();
        List<Double> rates = new ArrayList<>();
        while (rates.size() < ROUNDS || Timing.secondsSince(fromNanos) < warmUpSeconds) {
            long count = rates.isEmpty() ? 0 : Math.round(rates.getFirst() * ROUND_SECONDS);
            rates.addFirst(round(Math.clamp(count, ROUND_ITEMS_MIN, ROUND_ITEMS_MAX)));
        }
        return rates.stream().limit(ROUNDS).sorted().toList().get(ROUNDS / 2);
    }

    /// Adds items with single requests, and removes them again so that the total stays the same.
    /// Returns the items added per second.
    private double round(int count) throws IOException {
        int first = nextOfRounds;
        nextOfRounds += count;
        var removals = new GrowingFeature.Removal[count];
        double seconds = ClosedLoop.run(
                "adding",
                count,
                FeatureItems.OUTSTANDING,
                LIMIT_SECONDS,
                i -> feature.single().apply(first + i).thenAccept(removal -> removals[i] = removal));
        if (feature.removalOfAll() instanceof GrowingFeature.Removal all) {
            TimedWait.get("removing", LIMIT_SECONDS, all.run().toCompletableFuture());
        } else {
            ClosedLoop.run("removing", count, FILL_OUTSTANDING, LIMIT_SECONDS, i -> removals[i].run());
        }
        return count / seconds;
    }
}
