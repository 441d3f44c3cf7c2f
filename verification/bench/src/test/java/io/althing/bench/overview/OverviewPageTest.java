package io.althing.bench.overview;

import static io.althing.bench.harness.LoadSetting.MEMBERS;
import static io.althing.bench.harness.LoadSetting.RATE;
import static io.althing.bench.harness.LoadSetting.SECONDS;
import static io.althing.bench.harness.LoadSetting.SETTLE;
import static io.althing.bench.harness.LoadSetting.THEN_RATE;
import static io.althing.bench.harness.LoadSetting.THEN_SECONDS;
import static io.althing.bench.harness.LoadSetting.WARM_UP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.bench.harness.BenchCluster;
import io.althing.bench.harness.Benchmark;
import io.althing.bench.harness.Figures;
import io.althing.bench.harness.LoadSettings;
import io.althing.bench.harness.MeasuredSystem;
import io.althing.bench.load.MixedLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/// Runs the overview with its real rows, but with invented figures instead of servers.
class OverviewPageTest {
    private static final Path CHECKOUT = Path.of("../..");

    /// The time for which all turns may apply load. Starts, recoveries and restarts come on top.
    private static final double LOAD_SECONDS_MAX = 55 * 60;

    @TempDir
    Path folder;

    private final Set<String> absent = new HashSet<>();
    private final Set<String> failing = new HashSet<>();
    private final Set<String> behind = new HashSet<>();
    private final List<String> started = new ArrayList<>();

    private record InventedSystem(String name, boolean isAbsent) implements MeasuredSystem {
        @Override
        public String prepare() throws IOException {
            if (isAbsent) {
                throw new IOException("it is not on the path");
            }
            return name.equals("althing") ? "Althing" : name + " 1.0";
        }

        @Override
        public BenchCluster start(Path folder, int members, List<String> protocols) {
            throw new AssertionError("the figures are invented");
        }
    }

    private Figures invent(MeasuredSystem system, Benchmark load, LoadSettings settings) throws IOException {
        String name = ((InventedSystem) system).name;
        boolean isOurs = name.equals("althing");
        boolean isSlowStarter = name.equals("zookeeper");
        started.add(load.name() + "." + name + "*" + (int) settings.get(MEMBERS));
        if (failing.contains(load.name() + "." + name)) {
            throw new IOException("no\nleader");
        }
        var figures = new Figures()
                .note("servers", settings.get(MEMBERS))
                .note("start memory MiB", 100)
                .note("compiler cores", 0)
                .note("failures", 0);
        return switch (load.name()) {
            case "mixed" -> {
                for (OverviewRow row : OverviewRow.TRAFFIC) {
                    double p99 = isOurs && !row.name().equals("seata") ? 10 : 20;
                    fixed(figures, row.load(), MixedLoad.rate(row.load()), name + "." + row.load(), p99);
                }
                yield figures.note("memory MiB", isOurs ? 1_500 : 4_500).note("cores", isOurs ? 1.1 : 1.9);
            }
            case "recovery" -> figures.note("idle member MiB", 30).note("failover s", 1);
            case "restart" ->
                figures.note("due/s", isOurs ? settings.get(RATE) : 4_000)
                        .note("lowest requests/s", 3_900)
                        .note("highest p99 ms", isOurs ? 100 : 300);
            default ->
                fixed(figures, "fixed", settings.get(THEN_RATE), name, 20)
                        .note("cold requests/s", isOurs ? 1_000 : isSlowStarter ? 0 : 2_000)
                        .note("requests/s", isOurs || isSlowStarter ? 8_000 : 2_000)
                        .note("cold p99 ms", 90)
                        .note("p99 ms", 9)
                        .note("cold CPU us/request", 800)
                        .note("CPU us/request", 80)
                        .note("memory MiB", 500)
                        .note("cores", 0.25)
                        .note("cold s", 10)
                        .note("loaded s", settings.get(WARM_UP) + settings.get(SECONDS));
        };
    }

    private Figures fixed(Figures figures, String prefix, double due, String turn, double p99) {
        return figures.note(prefix + " due/s", due)
                .note(prefix + " requests/s", behind.contains(turn) ? 0.9 * due : due)
                .note(prefix + " p50 ms", 2)
                .note(prefix + " p99 ms", p99);
    }

    private Path page() {
        return folder.resolve("new/overview.md");
    }

    private OverviewRun newRun(String revision) throws IOException {
        return new OverviewRun(
                name -> new InventedSystem(name, absent.contains(name)),
                this::invent,
                new OverviewPage(page(), revision + " | today | 2 cores"),
                1);
    }

    private static List<OverviewRow> rows(String... names) {
        return OverviewRow.ALL.stream()
                .filter(row -> List.of(names).contains(row.name()))
                .toList();
    }

    /// Measures the rows that are not finished, and renders the page from the file alone.
    private String run(String revision, List<OverviewRow> rows) throws IOException {
        newRun(revision).measure(rows);
        return new OverviewPage(page(), "").markdown();
    }

    private String runAll() throws IOException {
        return run("abc123", OverviewRow.ALL);
    }

    private String readmeTable(String file) throws IOException {
        return new OverviewPage(page(), "").template().render(file);
    }

    @Test
    void aCompleteRunComparesTheMixAndFillsEveryRowOfTheReadmes() throws IOException {
        assertThat(runAll())
                .contains("| all | abc123 | today | 2 cores |")
                .contains(
                        "| memory at the end, MiB | 1,500 | 4,500 |",
                        "| CPU without the JIT compilers, cores | 1.10 | 1.90 |")
                .contains("p99 was lower in 8 of 9 loads", "| etcd: puts | 200 | 2 | 10 | 2 | 20 |")
                .contains("| etcd: puts | Althing | 1,000 → 8,000 | 90 → 9 | 800 → 80 | 500 | 70 |")
                .contains("etcd 1.0 | 200 | 2 | 20 | 0.25 |")
                .contains("| rolling restart under 4,000 puts a second", "of 10 s, ms | 100 | 300 |")
                .doesNotContain("Not measured", "not the rate");
        for (String file : OverviewPage.READMES) {
            assertThat(readmeTable(file))
                    .hasLineCount((int) PageTemplate.text(file).lines().count())
                    .contains("| 1,500 MiB | 4,500 MiB |")
                    .doesNotContain("{", "[[");
            assertThat(new OverviewPage(page(), "")
                            .updatedReadme(CHECKOUT, file)
                            .lines())
                    .as("the lines of %s after a complete run", file)
                    .hasSizeLessThanOrEqualTo(115);
        }
    }

    @Test
    void missingSystemsAndMissedRatesAreNamedAndTheOtherRowsStay() throws IOException {
        absent.add("nacos");
        failing.add("seata.seata");
        behind.addAll(List.of("althing.messages", "all.put", "consul"));
        assertThat(runAll())
                .contains("Not measured: Nacos: writes of files (it is not on the path).")
                .contains("Not measured: Seata: transactions (no leader).")
                .contains("not the rate: the peers (etcd), Althing (kafka).", "| 45, **not the rate** |")
                .contains("| kube-apiserver: writes | Althing |");
        assertThat(readmeTable("README.md")).contains("rate: the peers (etcd), Althing (kafka)");
        assertThatThrownBy(() -> newRun("abc123").prepare(OverviewRow.ALL)).hasMessageEndingWith(": nacos");
    }

    @Test
    void aContinuedRunRepeatsOnlyTheFailedTurnAndNamesBothRevisions() throws IOException {
        failing.add("znode-write.althing");
        runAll();
        failing.clear();
        started.clear();
        assertThat(run("def456", OverviewRow.ALL))
                .contains("| except zookeeper.althing | def456 |", "| all | abc123 |")
                .doesNotContain("Not measured");
        assertThat(started).containsExactly("znode-write.althing*1", "znode-write.althing*3");
    }

    @Test
    void eachClientIsWarmedOnceBeforeItIsMeasured() throws IOException {
        run("abc123", rows("mixed", "etcd", "kafka"));
        assertThat(started)
                .containsExactly(
                        "mixed.all*3",
                        "mixed.althing*3",
                        "put.newest-etcd*3",
                        "put.althing*3",
                        "messages.kafka*1",
                        "messages.kafka*3",
                        "messages.althing*3");
    }

    @Test
    void theTurnsFitIntoTheirTimeAndNoJvmHasAShorterTurnThanAlthing() {
        double traffic = OverviewRow.TRAFFIC.stream()
                .flatMap(row -> OverviewRow.SIDES.stream().map(side -> row.settings(side, 1)))
                .mapToDouble(each -> seconds(each) + each.get(SECONDS))
                .sum();
        double mixed = OverviewRow.SIDES.stream()
                .mapToDouble(side -> seconds(OverviewRow.MIXED.settings(side, 1)))
                .sum();

        assertThat(traffic + mixed).isLessThanOrEqualTo(LOAD_SECONDS_MAX);
        assertThat(rows("mixed", "zookeeper", "nacos", "apollo", "kafka", "seata"))
                .allMatch(row -> row.peerWarmUp() >= row.ourWarmUp());
    }

    private static double seconds(LoadSettings turn) {
        return turn.get(WARM_UP) + turn.get(SETTLE) + turn.get(THEN_SECONDS);
    }

    @Test
    void barsLeadFromOneToTheRatioOnALogarithmicScale() throws Exception {
        run("abc123", rows("etcd", "zookeeper"));
        var chart = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(page().resolveSibling("overview.svg").toFile());
        assertThat(chart.getDocumentElement().getTextContent()).contains("0.50 ×", "4.00 ×", "no ratio", "1.00 ×");
        NodeList bars = chart.getElementsByTagName("rect");
        assertThat(Math.round(number(bars, 1, "x") + number(bars, 1, "width")))
                .isEqualTo(Math.round(number(bars, 2, "x")));
        assertThat(Math.round(number(bars, 2, "width"))).isEqualTo(Math.round(2 * number(bars, 1, "width")));
        assertThat(number(bars, 3, "width")).isZero();
    }

    private static double number(NodeList all, int index, String attribute) {
        return Double.parseDouble(((Element) all.item(index)).getAttribute(attribute));
    }

    @Test
    void thePublishedPageAndTheReadmesShowTheSavedFigures() throws IOException {
        Path published = CHECKOUT.resolve(OverviewPage.PUBLISHED);
        var page = new OverviewPage(published, "");
        String hint = "generated: run ./althing bench overview --rows none --report " + OverviewPage.PUBLISHED;
        assertThat(published).content(UTF_8).as(hint).isEqualTo(page.markdown());
        assertThat(published.resolveSibling("overview.svg"))
                .content(UTF_8)
                .as(hint)
                .isEqualTo(page.chart());
        for (String file : OverviewPage.READMES) {
            assertThat(CHECKOUT.resolve(file)).content(UTF_8).as(hint).isEqualTo(page.updatedReadme(CHECKOUT, file));
        }
    }
}
