package io.althing.cli.messaging;

import io.althing.cli.command.CommandFailure;

/// Checks the numbers of options. The API would replace 0 by a default, and a large number can overflow.
final class OptionRanges {
    /// Above any useful number of hours, seconds or MiB, and small enough to convert to any unit.
    private static final long MAX = 1_000_000_000;

    private OptionRanges() {}

    /// Returns the value.
    static long atLeast(long min, String option, long value) {
        if (value < min || value > MAX) {
            throw CommandFailure.misused(
                    option + " must be " + (value < min ? "at least " + min : "at most " + MAX) + ", not " + value);
        }
        return value;
    }
}
