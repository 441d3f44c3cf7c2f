package io.althing.platform.state;

import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;

/// The key in a table of timers: a record whose first part is [#dueMillis], and whose other parts say
/// what is due. A controller sends an operation when the first timer is due, and that operation takes
/// and runs the timers.
public interface Timer {
    /// Returns the cluster's time at which this is due, since 1970.
    long dueMillis();

    /// Returns when the first timer is due; [Long#MAX_VALUE] if there is none.
    static long nextMillis(Table<? extends Timer, ?> timers, KeyspaceView keys) {
        var first = timers.all().first(keys);
        return first == null ? Long.MAX_VALUE : first.key().dueMillis();
    }

    /// Deletes the first timers that are due at the time of this operation, and returns them.
    static <T extends Timer> List<T> takeDue(Table<T, ?> timers, Workspace keys, int limit) {
        List<T> due = timers.all().through(keys.timeMillis()).keys(keys, limit);
        due.forEach(timer -> timers.delete(keys, timer));
        return due;
    }
}
