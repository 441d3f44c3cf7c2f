package io.althing.bench.overview;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The result of a measurement, or the reason why there is none.
///
/// @param reason one line; empty if there is a value
record Attempted<T>(@Nullable T value, String reason) {
    private static final int REASON_CHARACTERS_MAX = 300;

    interface Step<T> {
        T run() throws IOException;
    }

    static <T> Attempted<T> missing(String reason) {
        String line = reason.replaceAll("[\\s|`<>\\[\\]]+", " ").strip();
        return new Attempted<>(null, line.substring(0, Math.min(line.length(), REASON_CHARACTERS_MAX)));
    }

    /// The clients of other systems throw unchecked exceptions too, and none may end the whole run.
    static <T> Attempted<T> of(Step<T> step) {
        try {
            return new Attempted<>(step.run(), "");
        } catch (IOException | RuntimeException e) {
            return missing(e.getMessage() instanceof String message ? message : e.toString());
        }
    }
}
