package io.althing.bench.sizing;

import com.google.errorprone.annotations.FormatMethod;
import io.althing.bench.client.ClosedLoop;
import io.althing.bench.client.MemberMetrics;
import io.althing.bench.client.NamedFlags;
import io.althing.bench.client.TimedWait;
import io.althing.bench.client.Timing;
import io.althing.bench.system.AlthingSystem;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.ComparedSystem;
import io.althing.bench.system.EtcdSystem;
import io.althing.bench.system.SystemApi;
import io.althing.bench.system.ZooKeeperSystem;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/// Implements `./althing bench large`. For each feature, it fills a new member with far more data
/// than its heap could hold. It prints each figure as soon as it is known, because a run can take
/// an hour.
public final class LargeData {
    private static final List<String> FEATURES =
            List.of("etcd-keys", "redis-keys", "znodes", "messages", "kubernetes-objects");
    private static final List<Integer> ITEMS = List.of(20_000_000, 10_000_000, 10_000_000, 26_000_000, 2_000_000);
    private static final Map<String, String> PROTOCOLS =
            Map.of("redis-keys", "redis", "znodes", "zookeeper", "kubernetes-objects", "kubernetes");
    private static final Map<String, String> DEFAULTS = Map.of(
            "--features", "all",
            "--items", "",
            "--value-bytes", "100",
            "--order", "ascending",
            "--seconds", "7200",
            "--rate-millis", "10000",
            "--join", "no",
            "--peers", "none");
    private static final int FEW = 10_000;
    private static final int NAME_BYTES = 40;
    private static final int MILLION = 1_000_000;
    private static final int FILL_STEP = 50_000;
    private static final int ROUND_REQUESTS = 1_000;
    private static final double LIMIT_SECONDS = 300;
    private static final double MIB = 1 << 20;
    private static final long PEER_MEMORY_BYTES = 1L << 30;

    private final NamedFlags flags;
    private final String feature;
    private final Consumer<String> out;
    private final int wanted;
    private final boolean isAscending;
    private final SplittableRandom random = new SplittableRandom(1);
    private int items;
    private double fillSeconds;

    /// Why the filling has ended early, or empty.
    private String end = "";

    private LargeData(NamedFlags flags, String system, String feature, Consumer<String> out) {
        this.flags = flags;
        this.feature = feature;
        this.out = line -> out.accept("| " + system + " | " + feature + " | " + line + " |");
        this.wanted = flags.text("--items").isEmpty() ? ITEMS.get(FEATURES.indexOf(feature)) : flags.number("--items");
        this.isAscending =
                flags.choice("--order", List.of("ascending", "scattered")).contains("ascending");
    }

    /// Runs the measurements, and prints a Markdown table.
    ///
    /// @param arguments the arguments after the word `large`
    /// @throws IllegalArgumentException if an argument is wrong
    /// @throws IOException if a member stops, or an item that it has accepted is missing
    public static void run(List<String> arguments, Path program, List<String> jvmOptions, Consumer<String> out)
            throws IOException {
        var flags = new NamedFlags(arguments, DEFAULTS);
        List<String> features = flags.choice("--features", FEATURES);
        List<String> peers = flags.choice("--peers", List.of("none", "etcd", "zookeeper"));
        boolean joins = flags.choice("--join", List.of("no", "yes")).contains("yes");
        List.of("--value-bytes", "--seconds", "--rate-millis").forEach(flags::number);
        var options = new ArrayList<>(List.of("-Xmx512m"));
        options.addAll(jvmOptions);
        out.accept("Options of the member's JVM: `" + String.join(" ", options) + "`\n");
        out.accept("| system | feature | figure | value |\n|---|---|---|---|");
        for (String feature : features) {
            Path folder = Files.createTempDirectory("althing-bench");
            try {
                ComparedSystem peer = feature.equals("znodes") ? new ZooKeeperSystem() : EtcdSystem.installed();
                if (peers.contains(peer.name())
                        && List.of("etcd-keys", "znodes").contains(feature)) {
                    new LargeData(flags, peer.version(), feature, out).measurePeer(peer, folder.resolve("peer"));
                } else {
                    new LargeData(flags, "Althing", feature, out)
                            .measure(program, options, folder, joins && feature.equals("etcd-keys"));
                }
            } finally {
                FileTrees.delete(folder);
            }
        }
    }

    private void measure(Path program, List<String> options, Path folder, boolean joins) throws IOException {
        Path log = folder.resolve("gc.log");
        var logging = new ArrayList<>(options);
        logging.add(CollectorPauses.option(log));
        String protocol = PROTOCOLS.get(feature);
        int protocolPort = FreePorts.take(1).getFirst();
        var serve = new ArrayList<>(List.of("--quota-backend-bytes=0"));
        if (protocol != null) {
            serve.add("--protocols=" + protocol);
            serve.add("--" + protocol + "-listen-urls=tcp://127.0.0.1:" + protocolPort);
        }
        try (BenchCluster member =
                new AlthingSystem(program, SystemApi.ALTHING, logging).start(folder, 1, _ -> serve)) {
            int port = protocol == null ? port(member) : protocolPort;
            try (LargeItems clients = clients(port)) {
                grow(member, clients.of(feature));
            }
            out.accept("longest pause of the collector | " + CollectorPauses.describe(log));
            print(
                    "reads from the disk that blocked an event loop | %,.0f",
                    MemberMetrics.sum(member.endpoints(), "althing_event_loop_reads_total"));
            restart(member, port);
            if (joins) {
                List<String> java = ServerProgram.in(program).javaCommand(options);
                out.accept("a new member has all keys after | "
                        + JoiningMember.measure(java, folder, member.endpoints().getFirst(), items));
            }
        }
    }

    private void grow(BenchCluster member, LargeItems.Requests requests) throws IOException {
        for (int size : wanted > MILLION ? List.of(MILLION, wanted) : List.of(wanted)) {
            if (end.isEmpty()) {
                fill(requests, size, () -> false);
                print("live heap with %,d items | %,.0f MiB", items, member.liveHeapBytes(0) / MIB);
            }
        }
        printAccepted();
        print("resident memory | %,.0f MiB", member.usage(0).residentBytes() / MIB);
        if (end.isEmpty() || fillSeconds >= flags.number("--seconds")) {
            rates(member, requests);
        }
    }

    /// Fills a peer until it fails, or until it needs more than 1 GiB. ZooKeeper's heap has that
    /// limit. Nothing limits etcd, so its memory is measured.
    private void measurePeer(ComparedSystem peer, Path folder) throws IOException {
        try (BenchCluster member = peer.start(Files.createDirectory(folder), 1);
                LargeItems clients = clients(port(member))) {
            fill(
                    clients.of(feature),
                    wanted,
                    () -> peer.api() == SystemApi.ETCD && ownBytes(member) > PEER_MEMORY_BYTES);
            printAccepted();
            member.kill(0);
        }
    }

    /// Returns the resident memory of a member without its mapped files, which the kernel can
    /// evict.
    private static long ownBytes(BenchCluster member) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + member.pid(0) + "/status")).stream()
                .filter(line -> line.startsWith("RssAnon:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .sum();
    }

    private interface MemoryLimit {
        boolean isExceeded() throws IOException;
    }

    /// Adds items until there are `size` of them, or sets [#end]. Only complete steps are counted.
    private void fill(LargeItems.Requests requests, int size, MemoryLimit memory) {
        int batch = requests.batch();
        try {
            while (items < size && end.isEmpty()) {
                int first = items;
                int last = Math.min(size, first + Math.min(FILL_STEP, FEW * batch));
                fillSeconds += ClosedLoop.run(
                        "filling",
                        Math.ceilDiv(last - first, batch),
                        requests.inFlight(),
                        LIMIT_SECONDS,
                        i -> requests.add().add(first + i * batch, Math.min(last, first + (i + 1) * batch)));
                items = last;
                if (memory.isExceeded()) {
                    end = "1 GiB of memory";
                } else if (items < wanted && fillSeconds >= flags.number("--seconds")) {
                    end = "--seconds";
                }
            }
        } catch (IOException e) {
            end = String.valueOf(e.getMessage()).replaceAll("[\\s|]+", " ");
        }
    }

    private void printAccepted() {
        print("items accepted | %,d in %,.0f s%s", items, fillSeconds, end.isEmpty() ? "" : ", ended by " + end);
    }

    private void rates(BenchCluster member, LargeItems.Requests requests) throws IOException {
        if (items == 0) {
            throw new IOException("the member accepts no items: " + end);
        }
        // The few items come last, so that the member's code is fully compiled for the rates to compare with.
        int tenCaches = (int) Math.min(items, 10 * cacheBytes(member) / (NAME_BYTES + flags.number("--value-bytes")));
        for (int among : new LinkedHashSet<>(List.of(items, tenCaches, Math.min(items, FEW)))) {
            rate(member, "random reads", requests.read(), among);
            rate(member, "random writes", requests.write(), among);
        }
    }

    private static long cacheBytes(BenchCluster member) throws IOException {
        return (long) MemberMetrics.sum(member.endpoints(), "althing_store_cache_max_bytes");
    }

    /// Sends requests for random items among the first ones: first to warm up, and then just as
    /// long to measure.
    private void rate(BenchCluster member, String what, IntFunction<CompletionStage<?>> request, int among)
            throws IOException {
        repeat(what, request, among);
        long cpuNanos = member.usage(0).cpuNanos();
        long fromNanos = System.nanoTime();
        long count = repeat(what, request, among);
        print(
                "%s among %,d items | %,.0f/s; %,.0f µs of CPU time each",
                what,
                among,
                count / Timing.secondsSince(fromNanos),
                (member.usage(0).cpuNanos() - cpuNanos) / 1e3 / count);
    }

    private long repeat(String what, IntFunction<CompletionStage<?>> request, int among) throws IOException {
        long fromNanos = System.nanoTime();
        long count = 0;
        do {
            int[] numbers =
                    random.ints(Math.min(items, ROUND_REQUESTS), 0, among).toArray();
            ClosedLoop.run(
                    what, numbers.length, FeatureItems.OUTSTANDING, LIMIT_SECONDS, i -> request.apply(numbers[i]));
            count += numbers.length;
        } while (Timing.secondsSince(fromNanos) * 1e3 < flags.number("--rate-millis"));
        return count;
    }

    /// Kills the member, and measures the time from its start until it returns the last item.
    private void restart(BenchCluster member, int port) throws IOException {
        member.kill(0);
        long fromNanos = System.nanoTime();
        member.start(0);
        member.awaitServing();
        try (LargeItems clients = clients(port)) {
            var read = clients.of(feature).read().apply(items - 1);
            TimedWait.get("the first read", LIMIT_SECONDS, read.toCompletableFuture());
            print("first read after a kill and a start | %,.1f s", Timing.secondsSince(fromNanos));
        }
    }

    private LargeItems clients(int port) {
        return new LargeItems(port, flags.number("--value-bytes"), isAscending);
    }

    private static int port(BenchCluster member) {
        String endpoint = member.endpoints().getFirst();
        return Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
    }

    @FormatMethod
    private void print(String format, Object... values) {
        out.accept(String.format(Locale.ROOT, format, values));
    }
}
