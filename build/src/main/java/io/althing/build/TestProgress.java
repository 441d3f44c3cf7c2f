package io.althing.build;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tracks the progress of a test run by parsing Maven's output. Thread-safe.
final class TestProgress {
    /// Matches the start of a module, such as `[INFO] Building althing-raft 0.1.0-SNAPSHOT [7/58]`.
    private static final Pattern MODULE = Pattern.compile(" Building .*\\[\\d+/(\\d+)]$");

    /// Matches the result line of one test class.
    private static final Pattern TESTS =
            Pattern.compile("Tests run: (\\d+), Failures: (\\d+), Errors: (\\d+),.* -- in ");

    private int modules;
    private int modulesTotal;
    private int tests;
    private int failed;

    synchronized void read(String line) {
        Matcher module = MODULE.matcher(line);
        Matcher result = TESTS.matcher(line);
        if (module.find()) {
            modules++;
            modulesTotal = Integer.parseInt(module.group(1));
        } else if (result.find()) {
            tests += Integer.parseInt(result.group(1));
            failed += Integer.parseInt(result.group(2)) + Integer.parseInt(result.group(3));
        }
    }

    /// Returns a line that describes the progress. It counts started modules, because Maven does
    /// not print the end of a module in a parallel build.
    synchronized String line(Duration elapsed) {
        return "==> %d:%02d, %s%d tests run, %d failed"
                .formatted(
                        elapsed.toMinutes(),
                        elapsed.toSecondsPart(),
                        modules == 0 ? "" : modules + " of " + modulesTotal + " modules started, ",
                        tests,
                        failed);
    }
}
