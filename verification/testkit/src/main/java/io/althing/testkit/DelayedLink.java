package io.althing.testkit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.environment.SerialScheduler;
import java.util.ArrayDeque;

/// Delays the messages to one peer and keeps their order. The scheduler sends delayed messages. If
/// there is no delay, the calling thread sends a message immediately.
final class DelayedLink {
    /// The maximum number of delayed messages. Further messages are dropped, as in an overloaded
    /// network.
    private static final int QUEUE_MAX = 100_000;

    private final SerialScheduler serialScheduler;

    /// Guards the fields below. Messages are sent while it is held, so that they stay in order.
    private final Object lock = new Object();

    @GuardedBy("lock")
    private final ArrayDeque<Runnable> held = new ArrayDeque<>();

    @GuardedBy("lock")
    private long delayNanos;

    DelayedLink(SerialScheduler serialScheduler) {
        this.serialScheduler = serialScheduler;
    }

    void delay(long nanos) {
        synchronized (lock) {
            delayNanos = nanos;
        }
    }

    void pass(Runnable send) {
        synchronized (lock) {
            if (delayNanos == 0 && held.isEmpty()) {
                send.run();
            } else if (held.size() < QUEUE_MAX) {
                held.add(send);
                serialScheduler.schedule(delayNanos, this::sendFirst);
            }
        }
    }

    private void sendFirst() {
        synchronized (lock) {
            held.remove().run();
        }
    }
}
