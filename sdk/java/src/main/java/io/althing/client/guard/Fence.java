package io.althing.client.guard;

import io.althing.client.coordination.Grant;

/// The name of a lock and the fencing token of its holder. Only for exclusive locks: among holders
/// that share a lock or a semaphore, a smaller token is not stale.
///
/// @param name of the lock; used in messages and stored at the resource
/// @param token greater than those of all earlier holders
public record Fence(String name, long token) {
    public Fence {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a fence needs the name of a lock");
        }
    }

    /// The fence of a grant; for several locks, of the first.
    public static Fence of(Grant grant) {
        return new Fence(grant.names().get(0), grant.token());
    }
}
