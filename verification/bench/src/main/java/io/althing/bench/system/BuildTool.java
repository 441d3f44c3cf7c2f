package io.althing.bench.system;

import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Runs the tools that build or download other systems.
final class BuildTool {
    private static final int MINUTES_MAX = 5;
    private static final int REASON_LINES = 3;

    private BuildTool() {}

    /// Runs a tool, for at most five minutes.
    ///
    /// @throws IOException if the tool fails; the message contains the end of its output
    static void run(ChildProgram tool) throws IOException {
        ChildProgram.Result result = tool.limit(Duration.ofMinutes(MINUTES_MAX)).run();
        if (result.exitCode() != 0) {
            throw new IOException(lastLines(result.output()));
        }
    }

    private static String lastLines(String output) {
        List<String> lines = output.lines().toList();
        return String.join("; ", lines.subList(Math.max(0, lines.size() - REASON_LINES), lines.size()));
    }
}
