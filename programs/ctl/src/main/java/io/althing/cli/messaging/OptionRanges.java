package io.althing.cli.messaging;

import io.althing.cli.command.CommandFailure;

/// Checks the range of numeric options. The check is needed because the API would replace 0 with a
/// default, and a very large number could overflow.
final class OptionRanges {
    /// The largest accepted value. It exceeds any useful number of hours, seconds or MiB, and is
    /// small enough not to overflow in a unit conversion.
    private static final long MAX = 1_000_000_000;

    private OptionRanges() {}

    /// Returns the value if it is between `min` and one billion. Otherwise fails with a usage
    /// error.
    static long atLeast(long min, String option, long value) {
        if (value < min || value > MAX) {
            throw CommandFailure.misused(
                    option + " must be " + (value < min ? "at least " + min : "at most " + MAX) + ", not " + value);
        }
        return value;
    }
}
