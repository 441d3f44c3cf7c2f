package io.althing.platform.state;

import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.function.Consumer;

/// The key type of a table of timers. Implement it with a record whose first component is
/// `dueMillis`, so that the table is sorted by time. The other components identify what is due.
///
/// When the earliest timer is due, a controller from `ControllerSpec.whenDue` proposes an
/// operation. Applying that operation calls [#runDue].
public interface Timer {
    /// Returns when this timer is due, as a result of [Workspace#timeAfter].
    long dueMillis();

    /// Returns when the earliest timer is due, or [Long#MAX_VALUE] if there are no timers.
    static long nextMillis(Table<? extends Timer, ?> timers, KeyspaceView keys) {
        return nextMillis(timers.all(), keys);
    }

    /// Returns when the earliest of the given timers is due, or [Long#MAX_VALUE] if there are none.
    static long nextMillis(Slice<? extends Timer, ?> timers, KeyspaceView keys) {
        var first = timers.first(keys);
        return first == null ? Long.MAX_VALUE : first.key().dueMillis();
    }

    /// Deletes up to `limit` timers that are due at the time of the current operation, and runs
    /// `task` for each. It stops early once the operation's work budget is spent, but always
    /// handles at least one due timer. The controller proposes the operation again for the rest.
    static <T extends Timer> void runDue(Table<T, ?> timers, Workspace keys, int limit, Consumer<T> task) {
        run(timers.all().through(keys.timeMillis()), keys, limit, task);
    }

    /// Works like [#runDue] for the given timers. Use it for timers that are due at dates.
    static <T extends Timer> void run(Slice<T, ?> due, Workspace keys, int limit, Consumer<T> task) {
        for (T timer : due.keys(keys, limit)) {
            due.table().delete(keys, timer);
            task.accept(timer);
            if (keys.budget().isSpent()) {
                return;
            }
        }
    }
}
