package io.althing.spring.boot3;

import io.althing.client.coordination.Locks;
import io.althing.spring.integration.RegistryLocks;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/// Locks of the cluster for Spring Integration 6. [RegistryLocks] describes them.
public final class Boot3LockRegistry extends RegistryLocks implements RenewableLockRegistry {
    /// Creates a registry whose lock names all begin with `prefix`.
    public Boot3LockRegistry(Locks locks, String prefix) {
        super(locks, prefix);
    }
}
