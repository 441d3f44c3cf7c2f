package io.althing.build;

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
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// One run of `./althing test`.
record TestRun(Path checkout, PrintStream out) {
    private static final String FOLDER = "target/suite";
    private static final String FORMATTING_LOG = FOLDER + "/formatting.log";
    private static final String LOADER_FOLDER = FOLDER + "/loader";
    private static final String MAVEN_LOG = FOLDER + "/maven.log";

    /// A commit whose files have all passed the check of the formatting and the static analysis. Both
    /// leave out the files that have not changed since, which saves about eight minutes of CPU time.
    /// Move it to a commit on which `.ci/run` has passed. The nightly run checks all files.
    private static final String ALL_CHECKED = "8375fce3112c5d44e60521c1702aa32c36befa6e";

    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final int MODULES_AT_ONCE = Math.min(2 * CORES, 4);

    /// How many test classes that start clusters run at once, in all modules together. Such a class
    /// often waits for a timer or a disk, so one more class than cores keeps the cores busy.
    private static final int TEST_SLOTS = CORES + 1;

    /// Verifying bytecode takes about a tenth of the time of a short-lived JVM. Maven does without
    /// it, and so does a run of all plain tests. With `--all`, and so in CI, each test's JVM verifies,
    /// because that can find libraries whose versions do not fit together.
    private static final String NO_VERIFICATION = "-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

    /// Selects tests, runs Maven, and prints the slowest test classes, the crashes of JVMs, the
    /// unexpected skips and, last of all, the tests that failed.
    ///
    /// @return 0 if all selected tests and checks have passed
    /// @throws IllegalArgumentException if the arguments select no test
    int run(List<String> arguments) throws IOException, InterruptedException {
        TestOptions options = TestOptions.parse(arguments);
        MavenModules everything = MavenModules.of(checkout);
        MavenModules modules = options.isPlain() ? everything.withoutExtended() : everything;
        TestSelection selection = select(options, modules);
        Path starts = Files.createDirectories(checkout.resolve(FOLDER)).resolve("cluster-starts.txt");
        Files.writeString(starts, "");
        ProcessBuilder build = new ProcessBuilder(mavenCommand(options, selection, starts));
        BareEnvironment.apply(build.environment(), checkout.resolve(FOLDER).resolve("bin"));
        printLeftOut(options, selection);

        Optional<Process> formatting = Optional.empty();
        if (options.hasAnalysis()) {
            Optional<String> checked = checkedCommit(options);
            if (checked.isPresent()) {
                build.command().add("-Danalysis.excluded=" + AnalysedClasses.allExcept(changedFiles(checked.get())));
            } else {
                AnalysedClasses.forget(everything, checkout);
            }
            addPluginLoader(build);
            AnalysedClasses.deleteOthers(everything, checkout);
            formatting = Optional.of(startFormattingCheck(checked));
        }
        build.environment().merge("MAVEN_OPTS", " " + NO_VERIFICATION, String::concat);
        FileTime start = FileTime.from(Instant.now());
        MavenOutput maven = new MavenOutput(out, options.isVerbose());
        boolean isBuilt = maven.follow(build.directory(checkout.toFile()), checkout.resolve(MAVEN_LOG)) == 0;
        if (options.hasAnalysis() && isBuilt) {
            AnalysedClasses.record(everything, checkout);
        }

        Files.readAllLines(starts).forEach(maven.times()::readClusterStart);
        maven.times().writeTo(checkout.resolve(FOLDER).resolve("times.md"), maven.elapsed());
        out.print(maven.times().slowest());
        TestReports reports = TestReports.since(start, modules, checkout);
        if (options.hasCoverage() && reports.executed() > 0) {
            out.print(new Coverage(checkout).report(modules));
        }
        out.print(CrashReports.since(start, checkout));
        printLeftOut(options, selection);
        boolean hasPassed = isBuilt && reports.failed().isEmpty();
        hasPassed &= reportSkips(options, reports.unexpectedSkips(checkout));
        hasPassed &= formatting.isEmpty() || reportFormatting(formatting.get());
        out.print(isBuilt ? "" : maven.errors());
        out.print(reports.outputOfFailed());
        out.print(maven.failedTests());
        if (hasPassed
                && options.isNarrow()
                && reports.executed() + reports.skipped().size() == 0) {
            throw new IllegalArgumentException(
                    options.scope() instanceof TestOptions.OneClass(String name)
                            ? "no test ran for " + name + ": check the package and the method"
                            : "no test ran, because these folders have none at this level; try --all");
        }
        printVerdict(hasPassed, reports, maven.elapsed());
        return hasPassed ? 0 : 1;
    }

    private void printVerdict(boolean hasPassed, TestReports reports, Duration elapsed) {
        out.printf(
                "%s after %d:%02d: %d tests ran, %d failed, %d were skipped. The output of Maven is in %s.%n",
                hasPassed ? "PASSED" : "FAILED",
                elapsed.toMinutes(),
                elapsed.toSecondsPart(),
                reports.executed(),
                reports.failed().size(),
                reports.skipped().size(),
                MAVEN_LOG);
    }

    private TestSelection select(TestOptions options, MavenModules modules) throws IOException, InterruptedException {
        Path list = checkout.resolve(FOLDER).resolve("classes");
        TestSelection selection = switch (options.scope()) {
            case TestOptions.Everything _ -> TestSelection.ALL;
            case TestOptions.ChangedSince(String revision) ->
                TestSelection.ofModules(changedSince(revision, modules), modules, checkout, list);
            case TestOptions.OneClass(String name) -> TestSelection.ofClass(name, modules, checkout);
            case TestOptions.Folders(List<String> paths) -> TestSelection.ofFolders(paths, modules, checkout, list);
        };
        return selection.equals(TestSelection.ALL) && options.isPlain() ? TestSelection.ofLevel(modules) : selection;
    }

    private List<String> mavenCommand(TestOptions options, TestSelection selection, Path starts)
            throws IOException, InterruptedException {
        // Every run builds jars, as `./althing up` does. If a module were compiled against jars in one run and against
        // folders of classes in the next, Maven would compile it again each time.
        List<String> command =
                new ArrayList<>(List.of(realMaven(), "-B", "-ntp", "-T", "" + MODULES_AT_ONCE, "verify"));
        command.addAll(options.levelProperties());
        command.add("-Dtests.extended.path=" + System.getenv("PATH"));
        command.add("-Dalthing.starts=" + starts);
        command.add("-Dalthing.slots=" + TEST_SLOTS);
        command.add("-Dalthing.slots.file=" + checkout.resolve(FOLDER).resolve("slots"));
        command.add("-Dmaven.test.redirectTestOutputToFile=" + !options.isVerbose());
        if (options.isNarrow() && options.isPlain()) {
            // Only the tests of --all start the packaged program.
            command.add("-Dprogram.skip");
        }
        if (!options.isPlain() && (!options.isNarrow() || options.level() == TestOptions.Level.THOROUGH)) {
            command.add("-Dtests.cache.skip=false");
        }
        if (!options.hasAnalysis()) {
            command.add("-Danalysis.skip");
        }
        if (options.hasCoverage()) {
            command.add(new Coverage(checkout).prepare());
        } else if (options.isPlain() && !options.isNarrow()) {
            // The POM appends this property to the options of each test's JVM. Coverage needs it for its agent.
            command.add("-Dtests.agent=" + NO_VERIFICATION);
        }
        command.addAll(options.maven());
        command.addAll(selection.maven());
        return command;
    }

    /// Returns Maven's own start script, and downloads Maven if necessary. The wrapper and the
    /// scripts of version managers need programs that the [BareEnvironment] lacks.
    private String realMaven() throws IOException, InterruptedException {
        String prefix = "Maven home: ";
        List<String> lines = outputOf(List.of(maven(), "-B", "--version"));
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()) + "/bin/mvn")
                .findFirst()
                .orElseThrow(() -> new IOException("Maven does not name its home: " + String.join(" ", lines)));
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

    /// Returns [#ALL_CHECKED], or nothing if all files are to be checked: at night, and in a shallow
    /// clone that lacks the commit.
    private Optional<String> checkedCommit(TestOptions options) throws IOException, InterruptedException {
        Process search = new ProcessBuilder("git", "cat-file", "-e", ALL_CHECKED + "^{commit}")
                .directory(checkout.toFile())
                .start();
        boolean isUsable = search.waitFor() == 0 && options.level() != TestOptions.Level.THOROUGH;
        return isUsable ? Optional.of(ALL_CHECKED) : Optional.empty();
    }

    /// Starts the formatting check in parallel with the build, which leaves a core idle during its
    /// first modules.
    private Process startFormattingCheck(Optional<String> checkedCommit) throws IOException {
        String since = "-Dformatting.since=" + checkedCommit.orElse("NONE");
        Process process = new ProcessBuilder(maven(), "-B", "-q", "-N", since, "spotless:check")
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
        out.println("Skipped tests that " + TestReports.EXPECTED_SKIPS + " does not list: " + skipped.size());
        skipped.forEach(test -> out.println("  " + test));
        if (options.isPlain()) {
            out.println("No test may be skipped without --all. Tag a test that needs a program as \"extended\".");
        } else if (options.isStrict()) {
            out.println("With --strict, they fail the run.");
        }
        return !options.isPlain() && !options.isStrict();
    }

    private void printLeftOut(TestOptions options, TestSelection selection) {
        if (!selection.leftOut().isEmpty()) {
            out.println("Not tested: " + selection.leftOut() + ".");
        }
        if (options.isPlain()) {
            out.println("Tests with real clients, other systems and processes run only with --all.");
        }
        if (!options.hasAnalysis()) {
            out.println("Add --analysis to run static analysis and to check the formatting.");
        }
    }

    private List<String> changedFiles(String base) throws IOException, InterruptedException {
        return Stream.concat(
                        outputOf(List.of("git", "diff", "--name-only", "--no-renames", base, "--")).stream(),
                        outputOf(List.of("git", "ls-files", "--others", "--exclude-standard")).stream())
                .toList();
    }

    private List<MavenModule> changedSince(String base, MavenModules modules) throws IOException, InterruptedException {
        List<MavenModule> affected = modules.affectedBy(changedFiles(base));
        if (affected.isEmpty()) {
            throw new IllegalArgumentException(
                    "no test depends on the changes since " + base + "; name another revision after --changed");
        }
        return affected;
    }

    private List<String> outputOf(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .start();
        List<String> lines = process.inputReader().readAllLines();
        if (process.waitFor() != 0) {
            throw new IllegalArgumentException(command.getFirst() + ": " + String.join(" ", lines));
        }
        return lines;
    }
}
