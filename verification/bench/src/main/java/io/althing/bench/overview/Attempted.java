package io.althing.bench.overview;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The result of a measurement, or the reason why there is none.
///
/// @param reason one line that says why there is no value, or an empty string if there is one
record Attempted<T>(@Nullable T value, String reason) {
    private static final int REASON_CHARACTERS_MAX = 300;

    interface Step<T> {
        T run() throws IOException;
    }

    static <T> Attempted<T> missing(String reason) {
        String line = reason.replaceAll("[\\s|`<>\\[\\]]+", " ").strip();
        return new Attempted<>(null, line.substring(0, Math.min(line.length(), REASON_CHARACTERS_MAX)));
    }

    /// Runs a step, and turns its failure into a reason. It catches unchecked exceptions too,
    /// because the clients of other systems throw them, and one failure must not end the whole run.
    static <T> Attempted<T> of(Step<T> step) {
        try {
            return new Attempted<>(step.run(), "");
        } catch (IOException | RuntimeException e) {
            return missing(e.getMessage() instanceof String message ? message : e.toString());
        }
    }
}
