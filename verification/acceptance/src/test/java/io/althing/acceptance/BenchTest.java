package io.althing.acceptance;

import static io.althing.bench.harness.LoadSetting.MEMBERS;
import static io.althing.bench.harness.LoadSetting.OUTSTANDING;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.bench.harness.BenchCluster;
import io.althing.bench.harness.Benchmark;
import io.althing.bench.harness.Figures;
import io.althing.bench.harness.LoadSettings;
import io.althing.bench.harness.MeasuredSystem;
import io.althing.bench.harness.Turn;
import io.althing.bench.load.Benchmarks;
import io.althing.bench.load.MixedLoad;
import io.althing.bench.overview.OverviewRun;
import io.althing.bench.system.AlthingSystem;
import io.althing.bench.system.PeerSystems;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.ToolFlags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs each load of the benchmark at the smallest size. It must end with figures, whose values do
/// not matter.
@Tag("thorough")
class BenchTest {
    private static final Path CHECKOUT = Path.of("../..");
    private static final LoadSettings SMALL = LoadSettings.of(
            "--members 1 --outstanding 2 --connections 2 --keys 20 --watchers 3 --warm-up 0 --seconds 0.1 --settle 0"
                    + " --then-seconds 0.1");
    private static final List<String> REPLICATED = List.of("recovery", "crash", "newcomer", "restart", "restart-sdk");

    @TempDir
    Path folder;

    private static AlthingSystem althing(String heap) {
        return new AlthingSystem(
                Path.of(System.getProperty("althing.program")), List.of(heap, "-XX:TieredStopAtLevel=1"));
    }

    private static LoadSettings small(Benchmark load) {
        return SMALL.with(OUTSTANDING, Math.min(2, load.defaults().get(OUTSTANDING)));
    }

    private static void check(Figures figures) {
        assertThat(figures.all())
                .isNotEmpty()
                .allMatch(figure -> Double.isFinite(figure.value())
                        ? figure.value() >= 0
                        : isLatencyOfAMissedRate(figure.name(), figures));
    }

    /// A busy machine falls behind a fixed rate, and a request that was never sent has no latency.
    private static boolean isLatencyOfAMissedRate(String name, Figures figures) {
        String load = name.replaceFirst("p\\d+ ms$", "");
        return figures.get(load + "requests/s") < figures.get(load + "due/s");
    }

    /// Returns a test for each load. The loads share one cluster, because a start takes longer than
    /// most of them.
    private Stream<DynamicTest> share(MeasuredSystem system, String flags, Stream<Benchmark> loads) throws IOException {
        List<Benchmark> all = loads.toList();
        LoadSettings given = LoadSettings.of(flags);
        List<String> protocols = all.stream()
                .flatMap(load -> load.protocols().stream())
                .distinct()
                .toList();
        BenchCluster cluster = system.start(folder, (int) given.get(MEMBERS), protocols);
        return all.stream()
                .map(load -> DynamicTest.dynamicTest(
                        load.name(),
                        () -> check(Turn.run(
                                cluster,
                                folder,
                                load.load(),
                                load.defaults().with(small(load)).with(given)))))
                .onClose(cluster.processes()::close);
    }

    /// The mixed load stands for its parts. The flood comes last, because it turns authentication on.
    @TestFactory
    Stream<DynamicTest> loadsOfOneMember() throws IOException {
        return share(
                althing("-Xmx512m"),
                "--members 1",
                Benchmarks.all().stream()
                        .filter(load -> !REPLICATED.contains(load.name()) && MixedLoad.rate(load.name()) == 0)
                        // This load needs a new member; see FirstRequestClassesTest.
                        .filter(load -> !load.name().equals("first-requests"))
                        .sorted(Comparator.comparing(load -> load.name().equals("flood"))));
    }

    @TestFactory
    Stream<DynamicTest> loadsThatRestartMembers() throws IOException {
        return share(
                althing("-Xmx256m"),
                "--members 3 --times 1 --rate 10 --seconds 1",
                REPLICATED.stream().map(Benchmarks::named));
    }

    @TestFactory
    Stream<DynamicTest> loadsOfEtcd() throws IOException {
        ForeignPrograms.find("etcd");
        return share(
                new PeerSystems(CHECKOUT).named("etcd"),
                "--members 3 --times 1 --rate 20 --seconds 0.5",
                Benchmarks.all().stream().filter(load -> load.peers().contains("etcd")));
    }

    @TestFactory
    Stream<DynamicTest> loadsOfZooKeeper() throws IOException {
        return share(
                new PeerSystems(CHECKOUT).named("zookeeper"),
                "--members 1",
                Benchmarks.all().stream().filter(load -> load.peers().contains("zookeeper")));
    }

    @Test
    void theOverviewHasAChosenRowAndNamesTheOthers() throws IOException {
        ForeignPrograms.find("valkey-server");
        Path page = folder.resolve("overview.md");
        var flags = List.of("--rows", "redis", "--scale", "0.03", "--report", page.toString());

        OverviewRun.run(new ToolFlags(flags, OverviewRun.FLAGS), althing("-Xmx256m"), CHECKOUT);

        assertThat(page)
                .content()
                .contains("| Redis: locks | Althing | ", "× 1 | Althing | ", "etcd: puts (it was not chosen");
    }

    /// The values alone are larger than the heap. The load reads random items afterwards, also after
    /// a restart, and fails if one is missing.
    @ParameterizedTest
    @ValueSource(strings = {"large-znodes", "large-redis-keys"})
    void dataThatIsLargerThanTheHeapIsAccepted(String load) throws IOException {
        var settings = LoadSettings.of("--keys 20000 --value-bytes 4000 --warm-up 0 --seconds 0.5");

        Figures figures = Turn.run(althing("-Xmx64m"), Benchmarks.named(load), settings);

        assertThat(figures.get("reads that blocked an event loop")).isZero();
        assertThat(figures.get("longest pause of the collector, ms")).isPositive();
    }
}
