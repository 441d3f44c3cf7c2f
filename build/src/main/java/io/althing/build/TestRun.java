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
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// One run of `./althing test`.
final class TestRun {
    private static final String FOLDER = "target/suite";
    private static final String FORMATTING_LOG = FOLDER + "/formatting.log";
    private static final String LOADER_FOLDER = FOLDER + "/loader";
    private static final long PROGRESS_SECONDS = 15;

    private final Path checkout;
    private final PrintStream out;

    TestRun(Path checkout, PrintStream out) {
        this.checkout = checkout;
        this.out = out;
    }

    /// Selects tests, runs Maven, and prints the slowest test classes, the crashes of JVMs, the
    /// unexpected skips and, last of all, the tests that failed.
    ///
    /// @return 0 if all selected tests and checks have passed
    /// @throws IllegalArgumentException if the arguments select no test
    int run(List<String> arguments) throws IOException, InterruptedException {
        TestOptions options = TestOptions.parse(arguments);
        MavenModules everything = MavenModules.of(checkout);
        MavenModules modules = options.isAll() ? everything : everything.withoutExtended();
        TestSelection selection = select(options, modules);
        Path starts = Files.createTempFile("althing-cluster-starts", ".txt");
        starts.toFile().deleteOnExit();
        List<String> command = mavenCommand(options, selection);
        command.add("-Dalthing.starts=" + starts);
        printLeftOut(options, selection);

        ProcessBuilder build = new ProcessBuilder(command);
        Optional<Process> formatting = Optional.empty();
        if (options.hasAnalysis()) {
            addPluginLoader(build);
            AnalysedClasses.deleteOthers(everything, checkout);
            formatting = Optional.of(startFormattingCheck());
        }
        BuildTimes buildTimes = new BuildTimes();
        FailedTests failedTests = new FailedTests();
        FileTime start = FileTime.from(Instant.now());
        long startNanos = System.nanoTime();
        boolean hasPassed = run(build, buildTimes, failedTests) == 0;
        if (options.hasAnalysis() && hasPassed) {
            AnalysedClasses.record(everything, checkout);
        }

        Files.readAllLines(starts).forEach(buildTimes::readClusterStart);
        BuildTimesReport page = new BuildTimesReport(buildTimes, System.nanoTime() - startNanos);
        page.writeTo(checkout.resolve(FOLDER).resolve("times.md"));
        out.print(page.slowest());
        if (options.hasCoverage() && !buildTimes.classes().isEmpty()) {
            out.print(new Coverage(checkout).report(modules));
        }
        out.print(CrashReports.since(start, checkout));
        printLeftOut(options, selection);
        hasPassed &= reportSkips(options, SkippedTests.unexpectedSince(start, modules, checkout));
        hasPassed &= formatting.isEmpty() || reportFormatting(formatting.get());
        out.print(failedTests.summary());
        // A quiet Maven does not print which tests ran.
        boolean isQuiet = command.contains("-q") || command.contains("--quiet");
        if (hasPassed && options.isNarrow() && !isQuiet && buildTimes.classes().isEmpty()) {
            throw new IllegalArgumentException(
                    options.scope() instanceof TestOptions.OneClass(String name)
                            ? "no test ran for " + name + ": check the package and the method"
                            : "no test ran, because all tests of this folder need --all");
        }
        return hasPassed ? 0 : 1;
    }

    private TestSelection select(TestOptions options, MavenModules modules) throws IOException, InterruptedException {
        Path list = checkout.resolve(FOLDER).resolve("classes");
        TestSelection selection = switch (options.scope()) {
            case TestOptions.Everything _ -> TestSelection.ALL;
            case TestOptions.ChangedSince(String revision) ->
                TestSelection.ofModules(changedSince(revision, modules), modules, checkout, list);
            case TestOptions.OneClass(String name) -> TestSelection.ofClass(name, modules, checkout);
            case TestOptions.Folder(String path) -> TestSelection.ofFolder(path, modules, checkout, list);
        };
        return selection.equals(TestSelection.ALL) && !options.isAll() ? TestSelection.ofLevel(modules) : selection;
    }

    private List<String> mavenCommand(TestOptions options, TestSelection selection) throws IOException {
        // Every run builds jars, as `./althing up` does. If a module were compiled against jars in one run and against
        // folders of classes in the next, Maven would compile it again each time.
        List<String> command = new ArrayList<>(List.of(maven(), "-B", "-ntp", "-T", "3", "verify"));
        command.add("-Dtests.excluded=" + options.excludedTags());
        if (options.isNarrow() && !options.isAll()) {
            // Only the tests of --all start the packaged program.
            command.add("-Dprogram.skip");
        }
        if (!options.hasAnalysis()) {
            command.add("-Danalysis.skip");
        }
        if (options.hasCoverage()) {
            command.add(new Coverage(checkout).prepare());
        }
        command.addAll(options.maven());
        command.addAll(selection.maven());
        return command;
    }

    private String maven() {
        return checkout.resolve("build/maven").toString();
    }

    /// Compiles [ReusedPluginLoader], and adds it to the boot class path of Maven's JVM.
    private void addPluginLoader(ProcessBuilder build) throws IOException {
        Path source = checkout.resolve("build/src/main/java/io/althing/build/ReusedPluginLoader.java");
        Path classes = checkout.resolve(LOADER_FOLDER);
        if (ToolProvider.getSystemJavaCompiler().run(null, out, out, "-d", classes.toString(), source.toString())
                != 0) {
            throw new IOException("cannot compile " + source);
        }
        // The path is relative, because Maven's script splits the variable at spaces.
        build.environment().merge("MAVEN_OPTS", " -Xbootclasspath/a:" + LOADER_FOLDER, String::concat);
    }

    /// Starts the formatting check in parallel with the build, which leaves a core idle during its
    /// first modules.
    private Process startFormattingCheck() throws IOException {
        Files.createDirectories(checkout.resolve(FOLDER));
        Process process = new ProcessBuilder(maven(), "-B", "-q", "-N", "spotless:check")
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .redirectOutput(checkout.resolve(FORMATTING_LOG).toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
        return process;
    }

    /// Waits for the check of the formatting, and returns whether it has passed.
    private boolean reportFormatting(Process check) throws IOException, InterruptedException {
        if (check.waitFor() == 0) {
            return true;
        }
        out.print(Files.readString(checkout.resolve(FORMATTING_LOG)));
        out.println("The check of the formatting has failed. './althing format' formats the code.");
        return false;
    }

    /// Prints the tests that were skipped unexpectedly, and returns whether the run may still pass.
    private boolean reportSkips(TestOptions options, List<String> skipped) {
        if (skipped.isEmpty()) {
            return true;
        }
        out.println("Skipped tests that " + SkippedTests.EXPECTED + " does not list: " + skipped.size());
        skipped.forEach(test -> out.println("  " + test));
        if (!options.isAll()) {
            out.println("No test may be skipped without --all. Tag a test that needs a program as \"extended\".");
        } else if (options.isStrict()) {
            out.println("With --strict, they fail the run.");
        }
        return options.isAll() && !options.isStrict();
    }

    private void printLeftOut(TestOptions options, TestSelection selection) {
        if (!selection.leftOut().isEmpty()) {
            out.println("Not tested: " + selection.leftOut() + ".");
        }
        if (!options.isAll()) {
            out.println("Tests with real clients, other systems and processes run only with --all.");
        }
        if (!options.hasAnalysis()) {
            out.println("Add --analysis to run static analysis and to check the formatting.");
        }
    }

    private List<MavenModule> changedSince(String base, MavenModules modules) throws IOException, InterruptedException {
        List<String> files = Stream.concat(
                        git("diff", "--name-only", "--no-renames", base, "--").stream(),
                        git("ls-files", "--others", "--exclude-standard").stream())
                .toList();
        List<MavenModule> affected = modules.affectedBy(files);
        if (affected.isEmpty()) {
            throw new IllegalArgumentException(
                    "no test depends on the changes since " + base + "; name another revision after --changed");
        }
        return affected;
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

    @SuppressWarnings("FutureReturnValueIgnored") // The timer only prints the progress.
    private int run(ProcessBuilder build, BuildTimes buildTimes, FailedTests failedTests)
            throws IOException, InterruptedException {
        Process process =
                build.directory(checkout.toFile()).redirectErrorStream(true).start();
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
