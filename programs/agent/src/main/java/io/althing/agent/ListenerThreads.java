package io.althing.agent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The threads that listen on the UDP and TCP ports of one protocol.
final class ListenerThreads {
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(5);

    private final List<Thread> threads = new ArrayList<>();

    void start(String name, Runnable task) {
        threads.add(Thread.ofPlatform().name(name).daemon(true).start(task));
    }

    /// Waits for the threads to end. Call it after closing their sockets: the ports are free only
    /// when the threads have ended.
    void awaitEnd() {
        try {
            for (Thread thread : threads) {
                thread.join(JOIN_TIMEOUT);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
