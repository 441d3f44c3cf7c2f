package io.althing.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Writes benchmark results as a Markdown page for the documentation, with its plots in a folder
/// beside it.
public final class BenchReport {
    @SuppressWarnings("InlineFormatString") // The script is too long to be inline.
    private static final String INTRODUCTION = """
            # %s

            <!-- Written by `%s`. Do not edit. -->

            Each run starts a new cluster on the machine that also creates the load. Every write is synced before it
            is acknowledged. Systems run one after the other, in turns. The machine is noisy: compare values within
            one table, and ratios rather than absolute values. `limit` is a gRPC server that responds at once and does
            nothing. ZooKeeper's reads may be stale, also where they are compared with linearizable ones. Method:
            [benchmarks.md](../benchmarks.md).

            """;

    private BenchReport() {}

    /// Writes the page and its plots.
    ///
    /// @param machine a description of the machine
    /// @param versions the versions of the compared systems
    public static void write(
            Path file,
            String title,
            String command,
            String machine,
            String versions,
            List<LoadRun> loadRuns,
            List<TrialRun> trials)
            throws IOException {
        StringBuilder text = new StringBuilder(INTRODUCTION.formatted(title, command));
        text.append("Machine: ").append(machine).append("; ").append(versions).append(".\n");
        String folder = String.valueOf(file.getFileName()).replaceFirst("\\.md$", "");
        draw(LoadPlots.of(loadRuns), file, folder, text);
        draw(TrialPlots.of(trials), file, folder, text);
        text.append(LoadTable.of(loadRuns));
        text.append(TrialTable.of(trials));
        Files.writeString(file, text);
    }

    private static void draw(Map<String, Plot> plots, Path file, String folder, StringBuilder text) throws IOException {
        for (Map.Entry<String, Plot> plot : plots.entrySet()) {
            String image = plot.getKey() + ".svg";
            Path images = Files.createDirectories(file.resolveSibling(folder));
            Files.writeString(images.resolve(image), plot.getValue().svg());
            text.append(String.format("%n![%s](%s/%s)%n", plot.getKey(), folder, image));
        }
    }
}
