package io.althing.cli.migrate.engine;

import io.althing.api.v1.MigrationItem;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Provides a [Follower] with clocks, pauses, random texts, output, threads, and a file for
/// replaced items. The simulator has its own implementation.
public interface FollowerHost {
    /// The maximum number of tasks that [#each] runs at a time.
    int TASKS_MAX = 8;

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

    /// Runs a task for each element, and returns the results in order. A host that has threads runs
    /// several tasks at a time.
    ///
    /// @param meanwhile is called often by the caller's thread. An exception cancels the tasks
    default <E, T> List<T> each(List<E> elements, Waits.Task<E, T> task, Runnable meanwhile) throws IOException {
        List<T> results = new ArrayList<>();
        for (E element : elements) {
            results.add(task.run(element));
            meanwhile.run();
        }
        return results;
    }

    default boolean hasPassed(Duration time, long sinceNanos) {
        return nanos() - sinceNanos >= time.toNanos();
    }
}
