package io.althing.platform.authentication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.store.data.Limit;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.RejectedExecutionException;

/// Passwords that wait to be hashed. Addresses take turns, so a flood from one of them delays the login of
/// another by one hash. Any thread; the lock guards all fields.
final class HashingQueue {
    @Limit(of = "logins from one address that wait for their password to be compared", beyond = "try later")
    static final int ADDRESS_WAITING_MAX = 256;

    @Limit(of = "logins that wait for their password to be compared", beyond = "try later")
    static final int WAITING_MAX = 1_024;

    @GuardedBy("this")
    private final SequencedMap<String, ArrayDeque<Runnable>> byAddress = new LinkedHashMap<>();

    @GuardedBy("this")
    private int waiting;

    /// @throws RejectedExecutionException if too many wait
    synchronized void add(String address, Runnable task) {
        ArrayDeque<Runnable> own = byAddress.getOrDefault(address, new ArrayDeque<>());
        if (waiting >= WAITING_MAX || own.size() >= ADDRESS_WAITING_MAX) {
            throw new RejectedExecutionException("too many passwords wait to be hashed");
        }
        own.add(task);
        byAddress.put(address, own);
        waiting++;
    }

    /// Returns the next task, of which there must be one.
    synchronized Runnable remove() {
        var first = byAddress.pollFirstEntry();
        Runnable task = first.getValue().remove();
        if (!first.getValue().isEmpty()) {
            byAddress.put(first.getKey(), first.getValue());
        }
        waiting--;
        return task;
    }
}
