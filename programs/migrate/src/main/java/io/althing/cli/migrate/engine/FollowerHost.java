package io.althing.cli.migrate.engine;

import io.althing.api.v1.MigrationItem;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// What a follower needs from its process, besides the two sides.
public interface FollowerHost {
    /// Returns the time of a monotonic clock.
    long nanos();

    /// Returns the time in milliseconds since 1970.
    long millis();

    void pause(Duration time) throws IOException;

    /// Returns a random text of letters and digits that no other call returns.
    String token();

    /// Shows an event to the operator.
    void log(String line);

    /// Stores items durably before the follower replaces them.
    void keep(List<MigrationItem> replaced) throws IOException;

    default boolean hasPassed(Duration time, long sinceNanos) {
        return nanos() - sinceNanos >= time.toNanos();
    }
}
