package io.althing.bench.overview;

import static io.althing.bench.harness.LoadSetting.RATE;
import static io.althing.bench.harness.LoadSetting.SECONDS;

import io.althing.bench.harness.Benchmark;
import io.althing.bench.harness.Figures;
import io.althing.bench.harness.LoadSettings;
import io.althing.bench.harness.MeasuredSystem;
import io.althing.bench.harness.Turn;
import io.althing.bench.load.Benchmarks;
import io.althing.bench.report.HostDescription;
import io.althing.bench.system.AlthingSystem;
import io.althing.bench.system.PeerSystems;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ToolFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Implements `./althing bench overview`. It measures the turns that the page still lacks. A turn
/// that fails is named on the page, and the run continues.
public final class OverviewRun {
    public static final String FLAGS = "--rows --scale --report --continue --prepare";

    /// Has the signature of [Turn#run(MeasuredSystem, Benchmark, LoadSettings)].
    interface Turns {
        Figures run(MeasuredSystem system, Benchmark benchmark, LoadSettings settings) throws IOException;
    }

    private final Function<String, MeasuredSystem> systems;
    private final Turns turns;
    private final OverviewPage page;
    private final double scale;
    private final Set<String> warmClients = new HashSet<>();

    OverviewRun(Function<String, MeasuredSystem> systems, Turns turns, OverviewPage page, double scale) {
        this.systems = systems;
        this.turns = turns;
        this.page = page;
        this.scale = scale;
    }

    public static void run(ToolFlags flags, AlthingSystem althing, Path checkout) throws IOException {
        List<OverviewRow> rows = switch (flags.text("--rows").orElse("")) {
            case "all" -> OverviewRow.ALL;
            case "none" -> List.of();
            case "" ->
                OverviewRow.ALL.stream()
                        .filter(row -> !PeerSystems.EXPOSED.contains(row.peer()))
                        .toList();
            default -> flags.choices("--rows", "row", OverviewRow.ALL, OverviewRow::name);
        };
        Path file = flags.text("--report")
                .map(Path::of)
                .orElse(checkout.resolve("target/bench/overview.md"))
                .toAbsolutePath()
                .normalize();
        var page = new OverviewPage(file, origin(checkout, althing.jvmOptions()));
        var peers = new PeerSystems(checkout);
        var run = new OverviewRun(
                name -> name.equals(OverviewRow.OURS) ? althing : peers.named(name),
                Turn::run,
                page,
                flags.number("--scale", 0.01, 100, 1));
        if (flags.isYes("--prepare")) {
            run.prepare(rows);
            return;
        }
        if (!flags.isYes("--continue")) {
            // Forget all rows now. Otherwise a continued run would take their old turns for finished ones.
            rows.forEach(row -> page.forget(row.name()));
        }
        page.write();
        run.measure(rows);
        if (file.equals(checkout.toAbsolutePath().normalize().resolve(OverviewPage.PUBLISHED))) {
            for (String readme : OverviewPage.READMES) {
                Files.writeString(checkout.resolve(readme), page.updatedReadme(checkout, readme));
            }
        }
        page.markdown()
                .lines()
                .filter(line -> line.contains("not the rate"))
                .forEach(line -> System.out.println("warning: " + line));
        System.out.println("report: " + file);
    }

    /// Returns the cells for the revision, the date and the machine. Changed documents do not count
    /// as changes, because the run writes some itself.
    private static String origin(Path checkout, List<String> jvmOptions) {
        String revision;
        try {
            ChildProgram commit =
                    ChildProgram.of("git", "rev-parse", "--short=10", "HEAD").in(checkout);
            ChildProgram changes = ChildProgram.of("git", "status", "--porcelain", "--", ".", ":!docs", ":!*.md")
                    .in(checkout);
            revision = commit.run().orThrow().strip()
                    + (changes.run().orThrow().isBlank() ? "" : " with uncommitted changes");
        } catch (IOException _) {
            revision = "unknown";
        }
        String options = jvmOptions.isEmpty() ? "" : ", with `" + String.join(" ", jvmOptions) + "`";
        return revision + options + " | " + LocalDate.now(ZoneOffset.UTC) + " | " + HostDescription.described();
    }

    /// Downloads and builds the other systems, and fails if one is missing.
    void prepare(List<OverviewRow> rows) throws IOException {
        List<String> missing = new ArrayList<>();
        for (OverviewRow row : rows) {
            try {
                System.out.println(
                        row.name() + ": " + system(row, OverviewRow.PEER).prepare());
            } catch (IOException e) {
                System.out.println(row.name() + ": " + e.getMessage());
                missing.add(row.name());
            }
        }
        if (!missing.isEmpty()) {
            throw new IOException("these rows cannot run, for the reasons above: " + String.join(", ", missing));
        }
    }

    private MeasuredSystem system(OverviewRow row, String side) {
        return systems.apply(side.equals(OverviewRow.PEER) ? row.peer() : side);
    }

    void measure(List<OverviewRow> rows) throws IOException {
        for (OverviewRow row : rows) {
            try {
                for (String side : OverviewRow.SIDES) {
                    if (!page.isFinished(row.name() + "." + side)) {
                        measure(row, side);
                    }
                }
            } catch (IOException e) {
                System.out.println("warning: " + row.name() + " was not measured: " + e.getMessage());
                page.addFailure(row.name(), String.valueOf(e.getMessage()));
            }
        }
    }

    private void measure(OverviewRow row, String side) throws IOException {
        MeasuredSystem system = system(row, side);
        String version = system.prepare();
        System.out.println("==> " + row.name() + " on " + version);
        Benchmark benchmark = Benchmarks.named(row.load());
        LoadSettings settings = row.settings(side, scale);
        // Warm up each client's code on a single server. Only Kafka has another client than Althing.
        String client = side.equals(OverviewRow.PEER) && row.peer().equals("kafka") ? row.peer() : row.load();
        if (OverviewRow.TRAFFIC.contains(row) && warmClients.add(client)) {
            turns.run(
                    system,
                    benchmark,
                    LoadSettings.of("--members 1 --warm-up 0").with(SECONDS, 5 * scale));
        }
        if (row.equals(OverviewRow.RESTART)) {
            // Both systems get half of etcd's warm rate.
            settings = settings.with(RATE, side.equals(OverviewRow.PEER) ? 0 : page.number("restart.peer.due/s"));
        }
        page.add(row.name() + "." + side, version, turns.run(system, benchmark, settings));
        if (row.equals(OverviewRow.MIXED)) {
            OverviewRow.TRAFFIC.forEach(part -> warmClients.add(part.load()));
        }
    }
}
