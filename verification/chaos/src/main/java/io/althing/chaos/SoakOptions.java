package io.althing.chaos;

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
        double minutes = 60;
        String chart = "soak.svg";
        for (int i = 0; i < rest.size(); i += 2) {
            String flag = rest.get(i);
            if (i + 1 == rest.size()) {
                throw new IllegalArgumentException(flag + " is unknown or needs a value");
            }
            switch (flag) {
                case "--minutes" -> minutes = ChaosOptions.number(flag, rest.get(i + 1), 1, 7 * 24 * 60);
                case "--report" -> chart = rest.get(i + 1);
                default ->
                    throw new IllegalArgumentException("--soak accepts only --minutes and --report, not " + flag);
            }
        }
        return new SoakOptions(Duration.ofSeconds(Math.round(minutes * 60)), ChaosOptions.report(chart));
    }
}
