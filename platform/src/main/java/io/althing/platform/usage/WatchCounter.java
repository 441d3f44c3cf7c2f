package io.althing.platform.usage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.error.RequestException;
import io.althing.store.auth.Caller;
import io.althing.store.auth.UserLimit;
import org.jspecify.annotations.Nullable;

/// Counts the watches of one stream, connection or subscription for their user. Any thread; its lock
/// guards its fields.
public final class WatchCounter implements AutoCloseable {
    private final UserMeters all;

    @GuardedBy("this")
    private @Nullable UserMeter user;

    @GuardedBy("this")
    private long count;

    @GuardedBy("this")
    private boolean isClosed;

    WatchCounter(UserMeters all) {
        this.all = all;
    }

    /// Counts one more watch. If the client has logged in as another user, all its watches move to that one.
    ///
    /// @throws RequestException `RESOURCE_EXHAUSTED` if the user has as many as it may
    public synchronized void add(Caller caller) {
        if (isClosed) {
            return;
        }
        UserMeter current = all.of(caller);
        if (current != user) {
            change(-count);
            user = current;
            change(count);
        }
        if (current != null) {
            current.open(current.watches, UserLimit.WATCHES);
        }
        count++;
    }

    /// Returns how many watches a caller has at this member, on all its connections; 0 without a user.
    public long ofUser(Caller caller) {
        return all.of(caller) instanceof UserMeter meter ? meter.watches.get() : 0;
    }

    /// Counts the end of a watch that was added.
    public synchronized void remove() {
        if (count > 0) {
            count--;
            change(-1);
        }
    }

    @GuardedBy("this")
    private void change(long watches) {
        if (user != null) {
            user.watches.addAndGet(watches);
        }
    }

    /// Counts the end of all watches.
    @Override
    public synchronized void close() {
        isClosed = true;
        change(-count);
        count = 0;
    }
}
