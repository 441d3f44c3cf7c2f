package io.althing.platform.state;

import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.function.Consumer;

/// The key in a table of timers: a record whose first part is [#dueMillis], and whose other parts say
/// what is due. A controller sends an operation when the first timer is due, and that operation calls
/// [#runDue].
public interface Timer {
    /// Returns the cluster's time at which this is due, since 1970.
    long dueMillis();

    /// Returns when the first timer is due; [Long#MAX_VALUE] if there is none.
    static long nextMillis(Table<? extends Timer, ?> timers, KeyspaceView keys) {
        var first = timers.all().first(keys);
        return first == null ? Long.MAX_VALUE : first.key().dueMillis();
    }

    /// Deletes and runs the first timers that are due at the time of this operation: at least one, and no
    /// further one once the budget is spent. The controller sends the operation again for the others.
    static <T extends Timer> void runDue(Table<T, ?> timers, Workspace keys, int limit, Consumer<T> task) {
        for (T timer : timers.all().through(keys.timeMillis()).keys(keys, limit)) {
            timers.delete(keys, timer);
            task.accept(timer);
            if (keys.budget().isSpent()) {
                return;
            }
        }
    }
}
