package io.althing.spring.integration;

import io.althing.client.coordination.Locks;
import java.time.Duration;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/// Locks of the cluster for Spring Integration 7 and other users of [RenewableLockRegistry].
/// [RegistryLocks] describes them.
public final class AlthingLockRegistry extends RegistryLocks implements RenewableLockRegistry<DistributedLock> {
    /// Creates a registry whose lock names all begin with `prefix`.
    public AlthingLockRegistry(Locks locks, String prefix) {
        super(locks, prefix);
    }

    @Override
    public DistributedLock obtain(Object lockKey) {
        return new LockWithTtl(this, name(lockKey));
    }

    /// A lock that accepts a time to live, after which it is released unless it is renewed. Zero
    /// means no limit.
    private static final class LockWithTtl extends RegistryLock implements DistributedLock {
        LockWithTtl(RegistryLocks registry, String name) {
            super(registry, name, Duration.ZERO);
        }

        @Override
        public void lock(Duration ttl) {
            withTtl(ttl).lock();
        }

        @Override
        public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
            return tryLockWithTtl(waitTime, ttl);
        }
    }
}
