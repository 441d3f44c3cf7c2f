package io.althing.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Measures with JaCoCo which lines of the product the tests execute, for `./althing test
/// --coverage`. Only the JVMs of the tests are measured, not the processes that they start.
final class Coverage {
    private static final List<String> TOP_FOLDERS =
            List.of("programs", "protocols", "features", "platform", "sdk", "core", "formats");

    // The columns of JaCoCo's CSV report.
    private static final int PACKAGE = 1;
    private static final int LINES_MISSED = 7;
    private static final int LINES_COVERED = 8;

    private final Path checkout;
    private final Path folder;

    Coverage(Path checkout) {
        this.checkout = checkout;
        this.folder = checkout.resolve("target/coverage");
    }

    /// Deletes the data of the last run, and returns the argument that makes Maven record new data.
    String prepare() throws IOException {
        Files.deleteIfExists(folder.resolve("tests.exec"));
        return "-Dtests.coverage=" + folder;
    }

    /// Writes an HTML report for each top folder, and returns a table of their line coverage.
    String report(MavenModules modules) throws IOException, InterruptedException {
        var table = new StringBuilder("Lines that the tests executed:%n".formatted());
        for (String top : TOP_FOLDERS) {
            long covered = 0;
            long total = 0;
            for (String row : Files.readAllLines(writeReport(top, modules))) {
                String[] cells = row.split(",", -1);
                // Skip the header row of the CSV file, and the code that is generated from other systems' schemas.
                if (cells[PACKAGE].startsWith("io.althing") && !cells[PACKAGE].contains("tfplugin")) {
                    covered += Long.parseLong(cells[LINES_COVERED]);
                    total += Long.parseLong(cells[LINES_COVERED]) + Long.parseLong(cells[LINES_MISSED]);
                }
            }
            table.append(String.format(
                    Locale.ROOT,
                    "  %-10s %5.1f %% of %,6d  %s%n",
                    top,
                    100.0 * covered / Math.max(1, total),
                    total,
                    checkout.relativize(folder.resolve(top).resolve("index.html"))));
        }
        return table.toString();
    }

    /// Writes the HTML and CSV reports for one top folder, and returns the path of the CSV file.
    private Path writeReport(String top, MavenModules modules) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of(java, "-jar", "report.jar", "report", "tests.exec", "--quiet"));
        command.addAll(List.of("--name", top, "--html", top, "--csv", top + ".csv"));
        for (MavenModule module : modules.all()) {
            Path classes = checkout.resolve(module.folder()).resolve("target/classes");
            if (Path.of(module.folder()).startsWith(top) && Files.isDirectory(classes)) {
                command.addAll(List.of("--classfiles", classes.toString()));
                module.mainSources()
                        .forEach(source -> command.addAll(List.of(
                                "--sourcefiles", checkout.resolve(source).toString())));
            }
        }
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .inheritIO()
                .start();
        if (process.waitFor() != 0) {
            throw new IOException("JaCoCo could not write the report for " + top + "; its message is above");
        }
        return folder.resolve(top + ".csv");
    }
}
