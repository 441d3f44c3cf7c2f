package io.althing.client.id;

import java.time.Duration;

/// What a generator does when the clock is behind the time of the last id. No choice leads to
/// duplicate ids.
public sealed interface Rollback {
    /// Waits until the clock has caught up.
    ///
    /// @param atMost if the clock is further behind, [io.althing.client.error.ClockException] is
    ///     thrown
    record Wait(Duration atMost) implements Rollback {}

    /// Continues from the last time without waiting, also when the sequence of a unit of time is
    /// used up. Ids then carry times in the future.
    ///
    /// @param atMost largest lead over the clock. Beyond it,
    ///     [io.althing.client.error.ClockException] is thrown if the clock was set back; otherwise
    ///     the generator waits.
    record Borrow(Duration atMost) implements Rollback {}

    /// Throws [io.althing.client.error.ClockException] at once.
    record Refuse() implements Rollback {}
}
