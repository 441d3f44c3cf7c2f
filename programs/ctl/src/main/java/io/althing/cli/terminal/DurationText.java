package io.althing.cli.terminal;

import java.time.Duration;

/// Formats long durations for people.
public final class DurationText {
    private DurationText() {}

    /// Formats a non-negative duration with its two largest units, such as `3 h 20 min`.
    public static String of(Duration duration) {
        if (duration.toDays() > 0) {
            return duration.toDays() + " d " + duration.toHoursPart() + " h";
        }
        if (duration.toHours() > 0) {
            return duration.toHours() + " h " + duration.toMinutesPart() + " min";
        }
        return (duration.toMinutes() > 0 ? duration.toMinutes() + " min " : "") + duration.toSecondsPart() + " s";
    }
}
