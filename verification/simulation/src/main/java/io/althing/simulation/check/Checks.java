package io.althing.simulation.check;

import java.util.function.Supplier;

/// Throws an AssertionError when a condition does not hold.
public final class Checks {
    private Checks() {}

    /// Throws an [AssertionError] with the given message if the condition is false.
    public static void require(boolean condition, Supplier<String> message) {
        if (!condition) {
            throw new AssertionError(message.get());
        }
    }
}
