package io.althing.spring.integration;

import io.althing.client.coordination.Grant;
import io.althing.client.coordination.Locks;
import io.althing.client.guard.Fence;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;

/// What the lock registries for Spring Integration 6 and 7 have in common.
///
/// Locks are reentrant per thread and fair: waiting threads of all processes are served in order.
/// The client's session keeps a lock alive as long as its holder runs, so a time to live is not
/// needed. If one is set, the hold ends after it, unless it is renewed with [#renewLock(Object,
/// Duration)].
///
/// A process that was paused for longer than its session's TTL has lost its locks without noticing
/// it. `unlock()` then throws [java.util.ConcurrentModificationException]; [#fence(Object)]
/// protects the data itself.
///
/// The registry stores only locks that are held, so there is nothing to expire.
public abstract class RegistryLocks {
    private final Locks locks;
    private final String prefix;

    /// The locks held by threads of this process. Each entry is added and removed by its own
    /// thread.
    private final Map<Holder, HeldLock> held = new ConcurrentHashMap<>();

    /// Creates a registry whose lock names all begin with `prefix`.
    protected RegistryLocks(Locks locks, String prefix) {
        this.locks = locks;
        this.prefix = prefix;
    }

    /// Returns the lock for a key. The lock's name is the registry's prefix followed by
    /// `lockKey.toString()`.
    ///
    /// @throws IllegalArgumentException if that string is empty
    public Lock obtain(Object lockKey) {
        return new RegistryLock(this, name(lockKey), Duration.ZERO);
    }

    /// Restarts the lock's time to live, if it has one.
    ///
    /// @throws IllegalMonitorStateException if this thread does not hold the lock
    /// @throws java.util.ConcurrentModificationException if it was lost
    public void renewLock(Object lockKey) {
        held(name(lockKey)).renew(null);
    }

    /// Like [#renewLock(Object)], with a new time to live.
    public void renewLock(Object lockKey, Duration ttl) {
        held(name(lockKey)).renew(ttl);
    }

    /// Returns the fencing token of the lock that the calling thread holds. The protected resource
    /// should reject smaller tokens, as the guards in `io.althing.client.guard` do.
    ///
    /// @throws IllegalMonitorStateException if this thread does not hold the lock
    public Fence fence(Object lockKey) {
        return Fence.of(held(name(lockKey)).grant());
    }

    String name(Object lockKey) {
        String text = lockKey.toString();
        if (text.isEmpty()) {
            throw new IllegalArgumentException("the key of a lock must not have an empty text");
        }
        return prefix + text;
    }

    io.althing.client.coordination.DistributedLock lock(String name) {
        return locks.lock(name);
    }

    /// If this thread already holds the lock, increments its hold count and returns true. Otherwise
    /// returns false.
    boolean reenter(String name) {
        HeldLock own = held.get(Holder.here(name));
        if (own != null) {
            own.enter();
        }
        return own != null;
    }

    void hold(String name, Grant grant, Duration ttl) {
        held.put(Holder.here(name), new HeldLock(grant, ttl));
    }

    HeldLock held(String name) {
        HeldLock own = held.get(Holder.here(name));
        if (own == null) {
            throw new IllegalMonitorStateException(Thread.currentThread() + " does not hold the lock " + name);
        }
        return own;
    }

    void forget(String name) {
        held.remove(Holder.here(name));
    }

    /// A lock and the thread that holds it.
    private record Holder(String name, Thread thread) {
        static Holder here(String name) {
            return new Holder(name, Thread.currentThread());
        }
    }
}
