package io.althing.bench.overview;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.bench.overview.ComparedPair.Peer;
import io.althing.bench.turn.FixedRateFigures;
import io.althing.bench.turn.MixedFigures;
import io.althing.bench.turn.ServerFootprint;
import io.althing.bench.turn.TurnFigures;
import io.althing.bench.turn.TurnSchedule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/// Runs the overview with its real rows, but with invented figures instead of servers.
class OverviewPageTest {
    private static final Path CHECKOUT = Path.of("../..");
    private static final double MIB = 1 << 20;

    /// The time for which all turns may apply load. Starts, recoveries and restarts come on top.
    private static final double LOAD_SECONDS_MAX = 20 * 60;

    @TempDir
    Path folder;

    private final InventedTurns turns = new InventedTurns();
    private final Set<String> absent = new HashSet<>();
    private final List<ComparedPair> pairs = new ComparedPairs(Path.of(""))
            .all().stream().map(this::withoutDownload).toList();

    private static final class InventedTurns implements OverviewTurns {
        final List<String> started = new ArrayList<>();
        final Set<String> failing = new HashSet<>();
        final Set<String> behind = new HashSet<>();
        final Map<String, TurnSchedule> schedules = new TreeMap<>();

        private void start(String turn, int servers, TurnSchedule schedule) {
            started.add(turn + "*" + servers);
            schedules.put(turn, schedule);
            if (failing.contains(turn)) {
                throw new IllegalStateException("no\nleader");
            }
        }

        private FixedRateFigures fixed(String turn, ComparedPair pair) {
            return new FixedRateFigures(
                    pair.duePerSecond(), pair.duePerSecond() * (behind.contains(turn) ? 0.9 : 1), 2, 20);
        }

        private TurnFigures figures(
                String turn, ComparedPair pair, int servers, TurnSchedule schedule, double cold, double warm) {
            start(turn, servers, schedule);
            return new TurnFigures(
                    schedule.seconds(),
                    new TurnFigures.Period(schedule.coldSeconds(), cold, 90, 800),
                    new TurnFigures.Period(schedule.warmSeconds(), warm, 9, 80),
                    fixed(turn, pair),
                    new ServerFootprint(servers, 100 * MIB, 500 * MIB, 0.25, 0),
                    0);
        }

        @Override
        public TurnFigures ours(ComparedPair pair, int members, TurnSchedule schedule) {
            return figures(SavedTurns.ours(pair.name()), pair, members, schedule, 1_000, 8_000);
        }

        @Override
        public TurnFigures peer(ComparedPair pair, int servers, TurnSchedule schedule) {
            boolean isSlowStarter = pair.name().equals("zookeeper");
            return figures(
                    SavedTurns.peer(pair.name()),
                    pair,
                    servers,
                    schedule,
                    isSlowStarter ? 0 : 2_000,
                    isSlowStarter ? 8_000 : 2_000);
        }

        @Override
        public MixedFigures mixed(List<ComparedPair> pairs, TurnSchedule schedule) {
            start("mixed", 3, schedule);
            Map<String, FixedRateFigures> loads = new TreeMap<>();
            pairs.forEach(pair -> loads.put(pair.name(), fixed("mixed." + pair.name(), pair)));
            return new MixedFigures(schedule, new ServerFootprint(3, 600 * MIB, 1_500 * MIB, 1.1, 0.1), loads);
        }

        @Override
        public OperatingFigures recovery(boolean isAlthing, TurnLengths lengths) {
            return new OperatingFigures(10, 30 * MIB, 1_000, 2, 1);
        }

        @Override
        public RestartFigures etcdRestart(TurnLengths lengths) {
            return new RestartFigures(4_000, 3_900, 300, 2);
        }

        @Override
        public RestartFigures ourRestart(double duePerSecond, TurnLengths lengths) {
            return new RestartFigures(duePerSecond, 3_990, 100, 0);
        }
    }

    private ComparedPair withoutDownload(ComparedPair pair) {
        ComparedPair.Version version = () -> {
            if (absent.contains(pair.name())) {
                throw new IOException("it is not on the path");
            }
            return pair.name() + " 1.0";
        };
        Peer peer = pair.peer();
        return new ComparedPair(
                pair.name(),
                pair.title(),
                pair.requests(),
                pair.servers(),
                pair.duePerSecond(),
                pair.ours(),
                new Peer(peer.processes(), peer.kind(), peer.seconds(), peer.guarantee(), version, peer.launcher()));
    }

    private Path page() {
        return folder.resolve("new/overview.md");
    }

    private OverviewRun newRun(String revision) throws IOException {
        var origin = new TurnOrigin(revision, "today", "2 cores", "");
        return new OverviewRun(
                pairs, turns, new TurnLengths(OptionalInt.empty()), origin, new SavedTurns(page()), _ -> {});
    }

    /// Measures the rows that are not finished, and renders the page from the file alone.
    private String run(String revision, List<String> rows) throws IOException {
        OverviewRun run = newRun(revision);
        for (String row : rows) {
            run.measure(row);
        }
        var page = new OverviewPage(pairs, new SavedTurns(page()));
        page.write(page());
        return page.markdown("overview");
    }

    private String runAll() throws IOException {
        return run("abc123", OverviewRun.rows(pairs));
    }

    private String readmeTable(String file) throws IOException {
        return new ReadmeTable(pairs, new SavedTurns(page())).table(file);
    }

    @Test
    void aCompleteRunAddsUpThePeersAndFillsEveryRowOfTheReadmes() throws IOException {
        assertThat(runAll())
                .contains("| all | abc123 | today | 2 cores |", "Each measured system reached its rates, within 5 %.")
                .contains(
                        "| memory at the end, MiB | 1,500 | 4,500 |",
                        "| CPU without the JIT compilers, cores | 1.00 | 2.25 |")
                .contains("| etcd: puts | Althing | 1,000 → 8,000 | 90 → 9.00 | 800 → 80 | 500 | 10, 10, 70 |")
                .contains("| etcd 1.0 | 200 | 200 | 2.00 | 20 | 0.25 |")
                .contains("| rolling restart under 4,000 puts a second", "of 10 s, ms | 100 | 300 |")
                .doesNotContain("Not measured", "too low");
        for (String file : ReadmeTable.FILES) {
            assertThat(readmeTable(file))
                    .hasLineCount((int) ReadmeTable.template(file).lines().count())
                    .contains("| 1,500 MiB | 4,500 MiB |")
                    .doesNotContain("{", "[[");
            assertThat(new ReadmeTable(pairs, new SavedTurns(page()))
                            .updated(CHECKOUT, file)
                            .lines())
                    .as("the lines of %s after a complete run", file)
                    .hasSizeLessThanOrEqualTo(115);
        }
    }

    @Test
    void missingSystemsAndMissedRatesAreNamedAndTheOtherRowsStay() throws IOException {
        absent.add("nacos");
        turns.failing.add("seata.peer");
        turns.behind.addAll(List.of("mixed.kafka", "consul.peer"));
        assertThat(runAll())
                .contains("- Nacos: writes of files (it is not on the path).")
                .contains("- Seata: transactions (the turn of seata 1.0 failed: no leader).")
                .contains("| memory at the end, MiB | 1,500 | 3,500 |", "not measured: 1 × Nacos, 1 × Seata.")
                .contains("did not keep their rate: consul 1.0, Althing (kafka).", "| 45, **not the rate** |")
                .contains("| kube-apiserver: writes | Althing |");
        assertThat(readmeTable("README.md"))
                .contains("lacks 1 × Nacos, 1 × Seata", "rate: consul 1.0, Althing (kafka)");
        assertThatThrownBy(() -> newRun("abc123").prepare(OverviewRun.rows(pairs)))
                .hasMessageEndingWith(": nacos");
    }

    @Test
    void aContinuedRunRepeatsOnlyTheFailedTurnAndNamesBothRevisions() throws IOException {
        turns.failing.add("zookeeper.peer");
        runAll();
        turns.failing.clear();
        turns.started.clear();
        assertThat(run("def456", OverviewRun.rows(pairs)))
                .contains("| zookeeper.peer | def456 |", "zookeeper.althing | abc123 |")
                .doesNotContain("Not measured");
        assertThat(turns.started).containsExactly("zookeeper.peer*1", "zookeeper.peer*3");
    }

    @Test
    void eachClientIsWarmedOnceBeforeItIsMeasured() throws IOException {
        run("abc123", List.of("mixed", "etcd", "kafka"));
        assertThat(turns.started)
                .containsExactly(
                        "mixed*3", "etcd.althing*3", "etcd.peer*3", "kafka.althing*3", "kafka.peer*1", "kafka.peer*3");
    }

    @Test
    void theTurnsFitIntoTheirTimeAndNoJvmHasAShorterTurnThanAlthing() throws IOException {
        runAll();
        assertThat(turns.schedules.values().stream()
                        .mapToDouble(TurnSchedule::totalSeconds)
                        .sum())
                .isLessThanOrEqualTo(LOAD_SECONDS_MAX);
        assertThat(pairs)
                .filteredOn(pair -> pair.peer().kind() != ComparedPair.Kind.NATIVE)
                .allMatch(pair -> pair.peer().seconds() >= pair.ours().seconds());
    }

    @Test
    void barsLeadFromOneToTheRatioOnALogarithmicScale() throws Exception {
        run("abc123", List.of("etcd", "zookeeper"));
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
        Path published = CHECKOUT.resolve(ReadmeTable.PUBLISHED_PAGE);
        var saved = new SavedTurns(published);
        var page = new OverviewPage(pairs, saved);
        var table = new ReadmeTable(pairs, saved);
        String hint = "generated: run ./althing bench overview --rows none --report " + ReadmeTable.PUBLISHED_PAGE;
        assertThat(published).content(UTF_8).as(hint).isEqualTo(page.markdown("overview"));
        assertThat(published.resolveSibling("overview.svg"))
                .content(UTF_8)
                .as(hint)
                .isEqualTo(page.chart());
        for (String file : ReadmeTable.FILES) {
            assertThat(CHECKOUT.resolve(file)).content(UTF_8).as(hint).isEqualTo(table.updated(CHECKOUT, file));
        }
    }
}
