package io.althing.chaos;

import io.althing.testkit.process.ToolFlags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The parsed options of `./althing chaos --soak`.
///
/// @param chart the SVG file to write
record SoakOptions(Duration duration, Path chart) {
    static final String FLAG = "--soak";

    /// Parses the arguments, which include [#FLAG].
    ///
    /// @throws IllegalArgumentException if an argument is wrong; the message names it
    static SoakOptions parse(List<String> arguments) {
        List<String> rest = new ArrayList<>(arguments);
        rest.remove(FLAG);
        var flags = new ToolFlags(rest, "--minutes --report");
        double minutes = flags.number("--minutes", 1, ChaosOptions.MINUTES_MAX, 120);
        String chart = flags.text("--report").orElse("soak.svg");
        return new SoakOptions(Duration.ofSeconds(Math.round(minutes * 60)), ChaosOptions.report(chart));
    }
}
