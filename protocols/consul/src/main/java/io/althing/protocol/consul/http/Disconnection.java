package io.althing.protocol.consul.http;

import org.jspecify.annotations.Nullable;

/// Tracks whether the client of a request has disconnected before the response, and runs a task if
/// so. Thread-safe.
final class Disconnection {
    private @Nullable Runnable task;
    private boolean hasHappened;

    /// Runs a task when the client disconnects, or at once if it has already disconnected. It
    /// replaces an earlier task.
    void then(Runnable next) {
        synchronized (this) {
            if (!hasHappened) {
                task = next;
                return;
            }
        }
        next.run();
    }

    void happened() {
        Runnable next;
        synchronized (this) {
            hasHappened = true;
            next = task;
        }
        if (next != null) {
            next.run();
        }
    }
}
