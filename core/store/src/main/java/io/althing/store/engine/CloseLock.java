package io.althing.store.engine;

import java.util.concurrent.Semaphore;

/// Keeps an engine from being closed while a thread uses it, because native memory must not be
/// freed during a read. Each use begins with [#enter] and ends with [#leave].
final class CloseLock {
    private static final int ALL = Integer.MAX_VALUE;

    private final Semaphore permits = new Semaphore(ALL);
    private volatile boolean isClosing;
    private boolean isClosed;

    void enter() {
        if (!permits.tryAcquire()) {
            throw new EngineClosedException();
        }
    }

    /// Throws [EngineClosedException] if another thread is waiting to close the engine. Long reads
    /// call this regularly, so that they do not delay the closing.
    void checkNotClosing() {
        if (isClosing) {
            throw new EngineClosedException();
        }
    }

    void leave() {
        permits.release();
    }

    /// Waits until no thread uses the engine, and rejects all later uses. Returns false if the
    /// engine was already closed.
    synchronized boolean close() {
        if (isClosed) {
            return false;
        }
        isClosing = true;
        permits.acquireUninterruptibly(ALL);
        isClosed = true;
        return true;
    }
}
