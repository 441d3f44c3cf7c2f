package io.althing.platform.authentication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.store.data.Limit;
import io.althing.store.share.RoundRobinQueue;
import java.util.concurrent.RejectedExecutionException;

/// A bounded queue of password hashing tasks. It serves client addresses in turn, so a flood of
/// logins from one address delays a login from another address by only one hash. Thread-safe.
final class HashingQueue {
    @Limit(
            of = "logins from one address that wait for their password to be compared",
            per = Limit.Per.CONNECTION,
            beyond = "try later")
    static final int ADDRESS_WAITING_MAX = 256;

    @Limit(
            of = "logins that wait for their password to be compared",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later")
    static final int WAITING_MAX = 1_024;

    @GuardedBy("this")
    private final RoundRobinQueue<Runnable> tasks = new RoundRobinQueue<>();

    /// Adds a task for a client address.
    ///
    /// @throws RejectedExecutionException if too many tasks are waiting, in total or for this
    ///     address
    synchronized void add(String address, Runnable task) {
        if (tasks.isFullFor(address, WAITING_MAX) || tasks.countOf(address) >= ADDRESS_WAITING_MAX) {
            throw new RejectedExecutionException("too many passwords wait to be hashed");
        }
        tasks.add(address, task);
    }

    /// Removes and returns the next task. The queue must not be empty.
    synchronized Runnable remove() {
        return tasks.remove();
    }
}
