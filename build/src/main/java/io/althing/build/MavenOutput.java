package io.althing.build;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// Follows the output of one run of Maven. The output goes to a file. The terminal gets the
/// progress, and one line for each test that fails.
final class MavenOutput {
    private static final long PROGRESS_SECONDS = 15;
    private static final int ERROR_LINES_MAX = 80;

    /// Matches the first line of a compiler's message. Its warnings fail the build too.
    private static final Pattern OF_COMPILER = Pattern.compile("\\[(ERROR|WARNING)] \\S+\\.(java|kt):");

    /// Matches the first line of the errors with which Maven ends, also for an invalid POM or option.
    private static final Pattern FINAL_ERRORS = Pattern.compile(
            "\\[ERROR] (Failed to execute goal|The build could|Unknown lifecycle|Plugin |Could not )|Unable to parse");

    private static final Pattern ANY_MESSAGE = Pattern.compile("\\[(INFO|WARNING|ERROR)]");

    private final PrintStream out;
    private final boolean isVerbose;
    private final long startNanos = System.nanoTime();
    private final BuildTimes times = new BuildTimes();
    private final FailedTests failedTests = new FailedTests();
    private final TestProgress progress = new TestProgress();
    private final List<String> errors = new ArrayList<>();
    private boolean isInCompilerMessage;
    private boolean isInFinalErrors;

    /// @param isVerbose whether the terminal gets all of the output
    MavenOutput(PrintStream out, boolean isVerbose) {
        this.out = out;
        this.isVerbose = isVerbose;
    }

    /// Runs Maven to its end, and returns its exit code.
    @SuppressWarnings("FutureReturnValueIgnored") // The timer only prints the progress.
    int follow(ProcessBuilder maven, Path logFile) throws IOException, InterruptedException {
        Process process = maven.redirectErrorStream(true).start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
        try (BufferedReader lines = process.inputReader();
                PrintStream log = new PrintStream(logFile.toFile());
                ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            timer.scheduleWithFixedDelay(
                    () -> out.println(progress.line(elapsed())), PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                log.println(line);
                read(line);
            }
        }
        return process.waitFor();
    }

    void read(String line) {
        if (isVerbose || FailedTests.isFailure(line)) {
            out.println(line);
        }
        times.read(line, System.nanoTime());
        failedTests.read(line);
        progress.read(line);
        // A message of the compiler continues in lines that have no prefix.
        isInCompilerMessage = OF_COMPILER.matcher(line).lookingAt()
                || (isInCompilerMessage && !ANY_MESSAGE.matcher(line).lookingAt());
        // Maven ends with its errors, followed by advice on its own options.
        isInFinalErrors = FINAL_ERRORS.matcher(line).lookingAt() || (isInFinalErrors && !line.contains("-> [Help"));
        if ((isInCompilerMessage || isInFinalErrors) && errors.size() < ERROR_LINES_MAX) {
            errors.add(line + System.lineSeparator());
        }
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    BuildTimes times() {
        return times;
    }

    /// Returns a summary of the failed tests; empty if none has failed.
    String failedTests() {
        return failedTests.summary();
    }

    /// Returns the first errors that Maven has printed, such as those of the compiler.
    String errors() {
        return String.join("", errors);
    }
}
