package io.althing.spring.boot3;

import io.althing.client.coordination.Locks;
import io.althing.spring.integration.RegistryLocks;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/// Locks of the cluster for Spring Integration 6. [RegistryLocks] describes them.
public final class Boot3LockRegistry extends RegistryLocks implements RenewableLockRegistry {
    /// @param prefix of the names of its locks
    public Boot3LockRegistry(Locks locks, String prefix) {
        super(locks, prefix);
    }
}
