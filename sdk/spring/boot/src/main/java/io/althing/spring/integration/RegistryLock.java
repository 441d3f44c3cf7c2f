package io.althing.spring.integration;

import io.althing.client.coordination.Grant;
import io.althing.client.coordination.ThreadOwnedLock;
import java.time.Duration;

/// A lock obtained from a registry. The registry, not this object, tracks which thread holds it.
class RegistryLock extends ThreadOwnedLock {
    private final RegistryLocks registry;
    private final String name;
    private final Duration ttl;

    /// Creates a handle for a named lock.
    ///
    /// @param ttl the time after which the lock is released unless it is renewed; zero for no limit
    RegistryLock(RegistryLocks registry, String name, Duration ttl) {
        super(registry.lock(name));
        this.registry = registry;
        this.name = name;
        this.ttl = ttl;
    }

    @Override
    protected boolean reenter() {
        return registry.reenter(name);
    }

    @Override
    protected void hold(Grant grant) {
        registry.hold(name, grant, ttl);
    }

    RegistryLock withTtl(Duration other) {
        return new RegistryLock(registry, name, other);
    }

    boolean tryLockWithTtl(Duration waitTime, Duration other) throws InterruptedException {
        return withTtl(other).tryLock(waitTime);
    }

    /// Decrements the calling thread's hold count, and releases the lock when it reaches zero.
    ///
    /// @throws IllegalMonitorStateException if this thread does not hold the lock
    /// @throws java.util.ConcurrentModificationException if the lock was lost, so that other
    ///     clients may have held it since
    @Override
    public void unlock() {
        HeldLock own = registry.held(name);
        if (own.leave()) {
            registry.forget(name);
            own.release();
        }
    }

    @Override
    public String toString() {
        return "AlthingLock[" + name + "]";
    }
}
