package io.althing.client.coordination;

import io.althing.client.error.NotHeldException;
import io.althing.client.error.SessionLostException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Adapts a distributed lock to the JDK's reentrant `Lock`. Nested calls of a thread are counted
/// locally, and only the outermost calls send requests.
///
/// A thread that has lost the lock does not re-enter it, but requests it again. The new hold is
/// stacked on the lost hold, so that each `lock()` still has a matching `unlock()`. The `unlock()`
/// that matches the lost hold reports the loss.
final class ReentrantLockAdapter extends ThreadOwnedLock {
    private final DistributedLock lock;
    private final Map<Thread, Held> held = new ConcurrentHashMap<>();

    ReentrantLockAdapter(DistributedLock lock) {
        super(lock);
        this.lock = lock;
    }

    /// Used only by the thread that holds the lock.
    private static final class Held {
        private final Grant grant;
        private final @Nullable Held lost;
        private int count = 1;

        /// Records a new hold.
        ///
        /// @param lost an earlier hold of this thread that was lost but is not unlocked yet
        Held(Grant grant, @Nullable Held lost) {
            this.grant = grant;
            this.lost = lost;
        }
    }

    @Override
    protected boolean reenter() {
        Held own = held.get(Thread.currentThread());
        if (own == null || !own.grant.isSafe()) {
            return false;
        }
        own.count++;
        return true;
    }

    @Override
    protected void hold(Grant grant) {
        held.compute(Thread.currentThread(), (thread, lost) -> new Held(grant, lost));
    }

    /// Undoes one `lock()` of the calling thread. The outermost call releases the distributed lock.
    ///
    /// @throws IllegalMonitorStateException if this thread does not hold the lock, or has lost it
    @Override
    public void unlock() {
        Held own = held.get(Thread.currentThread());
        if (own == null) {
            throw new IllegalMonitorStateException(Thread.currentThread() + " does not hold " + lock);
        }
        if (--own.count > 0) {
            return;
        }
        held.compute(Thread.currentThread(), (thread, any) -> own.lost);
        try {
            own.grant.release().awaitUninterruptibly();
        } catch (NotHeldException | SessionLostException e) {
            IllegalMonitorStateException lost = new IllegalMonitorStateException(
                    lock + " was lost before it was unlocked: other clients may have held it");
            lost.initCause(e);
            throw lost;
        }
    }
}
