package io.althing.client.id;

import java.time.Duration;

/// The policy for when the clock is behind the time of the last id, for example because it was set
/// back. No policy can cause duplicate ids.
public sealed interface Rollback {
    /// Waits until the clock has caught up.
    ///
    /// @param atMost the longest wait. If the clock is further behind, the generator throws
    ///     [io.althing.client.error.ClockException].
    record Wait(Duration atMost) implements Rollback {}

    /// Continues from the time of the last id without waiting, even when the sequence numbers of a
    /// time unit are used up. Ids then contain times in the future.
    ///
    /// @param atMost how far ids may be ahead of the clock. Beyond this lead, the generator waits.
    ///     If the clock was set back so that the lead would be more than twice this limit, the
    ///     generator throws [io.althing.client.error.ClockException].
    record Borrow(Duration atMost) implements Rollback {}

    /// Throws [io.althing.client.error.ClockException] at once.
    record Refuse() implements Rollback {}
}
