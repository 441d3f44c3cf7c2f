package io.althing.spring.integration;

import io.althing.client.coordination.Grant;
import io.althing.client.coordination.ThreadOwnedLock;
import java.time.Duration;

/// A lock of the registry, which stores the threads that hold it.
class RegistryLock extends ThreadOwnedLock {
    private final RegistryLocks registry;
    private final String name;
    private final Duration ttl;

    /// @param ttl longest hold without a renewal; zero for no limit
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

    /// @throws IllegalMonitorStateException if this thread does not hold the lock
    /// @throws java.util.ConcurrentModificationException if the lock was lost before: other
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
