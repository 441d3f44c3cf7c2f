package io.althing.build;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Collects the failed tests from Maven's output. Maven prints a failure when it happens, which in
/// a parallel build can be thousands of lines before the end.
final class FailedTests {
    /// Matches the first line of a failure, such as `[ERROR] io.althing.QuorumTest.twoOfThree --
    /// Time elapsed: 0.5 s <<< ERROR!`.
    private static final Pattern FAILURE = Pattern.compile("\\[ERROR] (.+) -- Time elapsed: .* <<< \\w+!$");

    private static final Pattern MAVEN = Pattern.compile("\\[(INFO|WARNING|ERROR)]");
    private static final Pattern OWN_FRAME = Pattern.compile("\\s+at (\\S*/)?io\\.althing\\.");
    private static final Pattern TEST_FRAME = Pattern.compile("Test\\.(java|kt):");

    private static final int LINES_MAX = 60;
    private static final int FAILURES_MAX = 10;
    private static final int MESSAGE_LINES_MAX = 6;

    /// The output of a program usually names the cause at its end, so the end of a long message is
    /// shown too.
    private static final int MESSAGE_END_LINES_MAX = 12;

    private static final int FRAMES_MAX = 3;

    private final List<Failure> failures = new ArrayList<>();
    private int count;
    private boolean isInFailure;

    /// Returns whether this line of Maven reports a failed test.
    static boolean isFailure(String line) {
        return FAILURE.matcher(line).find();
    }

    void read(String line) {
        Matcher start = FAILURE.matcher(line);
        if (start.find()) {
            isInFailure = ++count <= FAILURES_MAX;
            if (isInFailure) {
                failures.add(new Failure(start.group(1)));
            }
        } else if (isInFailure) {
            isInFailure = !MAVEN.matcher(line).lookingAt() && failures.getLast().read(line);
        }
    }

    /// Returns the first failed tests, each with its messages, its causes and the first frames in
    /// Althing's code; empty if none has failed.
    String summary() {
        if (count == 0) {
            return "";
        }
        var text = new StringBuilder(
                "Failed tests: %d%s%n".formatted(count, count > FAILURES_MAX ? ", of which the first follow" : ""));
        for (Failure failure : failures) {
            failure.lines.stream()
                    .limit(LINES_MAX / failures.size())
                    .forEach(line -> text.append("  %.300s%n".formatted(line)));
        }
        return text.toString();
    }

    /// The name of a test and the lines of its stack trace that are worth showing.
    private static final class Failure {
        private final List<String> lines = new ArrayList<>();

        // The following fields describe the exception or cause that is currently being read.
        private int messageLines;
        private int frames;
        private boolean hasFrames;
        private boolean hasTestFrame;

        Failure(String test) {
            lines.add(test);
        }

        /// Reads the next line of the stack trace, and returns whether more lines are wanted.
        boolean read(String line) {
            String text = line.strip();
            if (text.isEmpty()) {
                // An empty line can be part of a message. After the frames, it ends the stack trace.
                return !hasFrames;
            }
            if (text.startsWith("Caused by: ") || text.startsWith("Suppressed: ")) {
                messageLines = 0;
                frames = 0;
                hasFrames = false;
                hasTestFrame = false;
            }
            if (line.startsWith("\t") && (text.startsWith("at ") || text.startsWith("... "))) {
                hasFrames = true;
                readFrame(line);
            } else if (!hasFrames) {
                readMessage(text);
            }
            return lines.size() < LINES_MAX;
        }

        private void readMessage(String text) {
            lines.add("  " + text);
            if (++messageLines > MESSAGE_LINES_MAX + 1 + MESSAGE_END_LINES_MAX) {
                int gap = lines.size() - MESSAGE_END_LINES_MAX - 2;
                lines.remove(gap + 1);
                int omitted = messageLines - MESSAGE_LINES_MAX - MESSAGE_END_LINES_MAX;
                lines.set(gap, "  (" + omitted + " lines are omitted)");
            }
        }

        /// Keeps the first few frames in Althing's code, and also the first frame in a test class,
        /// however deep that frame is.
        private void readFrame(String line) {
            boolean isInTest = TEST_FRAME.matcher(line).find();
            if (OWN_FRAME.matcher(line).lookingAt() && (++frames <= FRAMES_MAX || (isInTest && !hasTestFrame))) {
                hasTestFrame |= isInTest;
                lines.add("    " + line.strip());
            }
        }
    }
}
