package io.althing.build;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// One run of `./althing test`.
final class TestRun {
    private static final String FOLDER = "target/suite";
    private static final long PROGRESS_SECONDS = 15;

    private final Path checkout;
    private final PrintStream out;

    TestRun(Path checkout, PrintStream out) {
        this.checkout = checkout;
        this.out = out;
    }

    /// Selects tests, runs Maven, and prints the slowest test classes, the crashes of JVMs and, last
    /// of all, the tests that failed.
    ///
    /// @return Maven's exit code
    /// @throws IllegalArgumentException if the arguments select no test
    int run(List<String> arguments) throws IOException, InterruptedException {
        List<String> maven = new ArrayList<>(List.of("mvn", "-B", "-ntp", "-T", "3", "verify"));
        TestSelection testSelection = TestSelection.ALL;
        String only = "";
        for (int i = 0; i < arguments.size(); i++) {
            boolean hasValue = i + 1 < arguments.size() && !arguments.get(i + 1).startsWith("-");
            switch (arguments.get(i)) {
                case "--changed" -> testSelection = changedSince(hasValue ? arguments.get(++i) : "HEAD");
                case "--only" -> {
                    if (!hasValue) {
                        throw new IllegalArgumentException("--only needs the name of a test class, such as QuorumTest");
                    }
                    only = arguments.get(++i);
                    testSelection = TestSelection.of(only, MavenModules.of(checkout), checkout);
                }
                default -> maven.add(arguments.get(i));
            }
        }
        maven.addAll(testSelection.maven());
        Path starts = Files.createTempFile("althing-cluster-starts", ".txt");
        starts.toFile().deleteOnExit();
        maven.add("-Dalthing.starts=" + starts);
        printLeftOut(testSelection);
        BuildTimes buildTimes = new BuildTimes();
        FailedTests failedTests = new FailedTests();
        FileTime start = FileTime.from(Instant.now());
        long startNanos = System.nanoTime();
        int exitCode = run(maven, buildTimes, failedTests);
        Files.readAllLines(starts).forEach(buildTimes::readClusterStart);
        BuildTimesReport page = new BuildTimesReport(buildTimes, System.nanoTime() - startNanos);
        page.writeTo(checkout.resolve(FOLDER).resolve("times.md"));
        out.print(page.slowest());
        out.print(CrashReports.since(start, checkout));
        printLeftOut(testSelection);
        out.print(failedTests.summary());
        // A quiet Maven does not print which tests ran.
        boolean isQuiet = maven.contains("-q") || maven.contains("--quiet");
        if (exitCode == 0 && !only.isEmpty() && !isQuiet && buildTimes.classes().isEmpty()) {
            throw new IllegalArgumentException("no test ran for " + only + ": check the package and the method");
        }
        return exitCode;
    }

    private void printLeftOut(TestSelection testSelection) {
        if (!testSelection.leftOut().isEmpty()) {
            out.println("Not tested: " + testSelection.leftOut() + ".");
        }
    }

    private TestSelection changedSince(String base) throws IOException, InterruptedException {
        List<String> files = Stream.concat(
                        git("diff", "--name-only", "--no-renames", base, "--").stream(),
                        git("ls-files", "--others", "--exclude-standard").stream())
                .toList();
        MavenModules mavenModules = MavenModules.of(checkout);
        List<MavenModule> affected = mavenModules.affectedBy(files);
        if (affected.isEmpty()) {
            throw new IllegalArgumentException(
                    "no test depends on the changes since " + base + "; name another revision after --changed");
        }
        return TestSelection.of(
                affected, mavenModules, checkout, checkout.resolve(FOLDER).resolve("classes"));
    }

    private List<String> git(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("git"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .start();
        List<String> lines = process.inputReader().readAllLines();
        if (process.waitFor() != 0) {
            throw new IllegalArgumentException("git: " + String.join(" ", lines));
        }
        return lines;
    }

    private int run(List<String> command, BuildTimes buildTimes, FailedTests failedTests)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
        var progress = new TestProgress();
        long startNanos = System.nanoTime();
        try (BufferedReader lines = process.inputReader();
                ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            timer.scheduleWithFixedDelay(
                    () -> out.println(progress.line(Duration.ofNanos(System.nanoTime() - startNanos))),
                    PROGRESS_SECONDS,
                    PROGRESS_SECONDS,
                    TimeUnit.SECONDS);
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                out.println(line);
                buildTimes.read(line, System.nanoTime());
                failedTests.read(line);
                progress.read(line);
            }
        }
        return process.waitFor();
    }
}
