package io.althing.bench.sizing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Reads the pauses of the garbage collector from the log of a JVM.
final class CollectorPauses {
    private static final Pattern PAUSE = Pattern.compile("(?m) Pause (?!.*Heap Inspection).* ([\\d.]+)ms$");
    private static final double LONG_MILLIS = 100;

    private CollectorPauses() {}

    /// Returns the JVM option that writes the log.
    static String option(Path log) {
        return "-Xlog:gc,gc+phases:file=" + log + "::filecount=0";
    }

    /// Describes the pauses in a log, except those that the measurement of the live heap forces.
    static String describe(Path log) throws IOException {
        List<Double> millis = PAUSE.matcher(Files.readString(log))
                .results()
                .map(pause -> Double.valueOf(pause.group(1)))
                .sorted()
                .toList();
        return String.format(
                Locale.ROOT,
                "%,.0f ms; %,d of %,d pauses exceed %.0f ms",
                millis.isEmpty() ? 0.0 : millis.getLast(),
                millis.stream().filter(each -> each > LONG_MILLIS).count(),
                millis.size(),
                LONG_MILLIS);
    }
}
