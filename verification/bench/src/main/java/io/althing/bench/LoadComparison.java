package io.althing.bench;

import io.althing.bench.harness.BenchReport;
import io.althing.bench.harness.Benchmark;
import io.althing.bench.harness.Figures;
import io.althing.bench.harness.LoadSettings;
import io.althing.bench.harness.MeasuredSystem;
import io.althing.bench.harness.Turn;
import io.althing.bench.report.BuildComparison;
import io.althing.bench.report.HostDescription;
import io.althing.bench.report.SystemComparison;
import io.althing.bench.system.AlthingSystem;
import io.althing.bench.system.BuiltRevisions;
import io.althing.bench.system.PeerSystems;
import io.althing.bench.system.RunningSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Lets systems or builds take turns under the chosen loads.
record LoadComparison(BenchOptions options, AlthingSystem althing, Path checkout) {
    private record Named(String name, MeasuredSystem system) {}

    /// Prints the report, and returns whether it shows a regression.
    boolean run() throws IOException {
        Optional<String> revision = options.flags().text("--against");
        if (revision.isPresent()) {
            return compareBuilds(revision.get());
        }
        var report = new SystemComparison();
        for (Benchmark load : options.loads()) {
            measure(
                    load,
                    Collections.nCopies(options.rounds(), systems(load)).stream()
                            .flatMap(List::stream)
                            .toList(),
                    report);
        }
        publish(report);
        return false;
    }

    private List<Named> systems(Benchmark load) throws IOException {
        if (options.flags().has("--endpoints")) {
            RunningSystem running = RunningSystem.of(options.flags());
            return List.of(new Named(running.prepare(), running));
        }
        List<Named> systems = new ArrayList<>(List.of(new Named(althing.prepare(), althing)));
        for (String name : options.peers(load)) {
            MeasuredSystem peer = new PeerSystems(checkout).named(name);
            try {
                systems.add(new Named(peer.prepare(), peer));
            } catch (IOException e) {
                System.out.println("warning: " + name + " is skipped: " + e.getMessage());
            }
        }
        return systems;
    }

    private boolean compareBuilds(String revision) throws IOException {
        var report = new BuildComparison(revision, options.flags().number("--threshold", 0, 1_000, 10));
        var other = new AlthingSystem(
                new BuiltRevisions(checkout, System.out::println).program(revision), althing.jvmOptions());
        if (althing.hasCache() != other.hasCache()) {
            System.out.println("warning: only one of the builds has a current ahead-of-time cache, so it starts faster"
                    + " and uses other amounts of memory. './althing build' creates the cache.");
        }
        List<Named> order = BuildComparison.order(options.rounds()).stream()
                .map(role -> new Named(role, role.equals(BuildComparison.OTHER_BUILD) ? other : althing))
                .toList();
        for (Benchmark load : options.loads()) {
            measure(load, order, report);
        }
        publish(report);
        return report.hasRegression();
    }

    private void measure(Benchmark load, List<Named> order, BenchReport report) throws IOException {
        for (LoadSettings size : options.sizes()) {
            String title = load.name() + load.defaults().with(size).flags();
            for (Named each : order) {
                System.out.println("==> " + title + ": " + each.name);
                Figures figures = Turn.run(each.system, load, size);
                System.out.println(figures.all().stream()
                        .map(figure -> figure.name() + ": " + Figures.format(figure.value()))
                        .collect(Collectors.joining("; ")));
                report.add(title, each.name, figures);
            }
        }
    }

    private void publish(BenchReport report) throws IOException {
        System.out.print(report.markdown());
        if (options.flags().has("--report")) {
            Path file = Path.of(options.flags().text("--report").orElseThrow());
            Files.createDirectories(file.resolveSibling("."));
            Files.writeString(file, "# Performance\n\nOn " + HostDescription.described() + ".\n" + report.markdown());
        }
    }
}
