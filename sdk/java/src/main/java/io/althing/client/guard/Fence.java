package io.althing.client.guard;

import io.althing.client.coordination.Grant;

/// The name of a lock together with its holder's fencing token. Use fences only with exclusive
/// locks: when holders share a lock or a semaphore, a smaller token can still be valid.
///
/// @param name the lock's name, which the protected resource stores and error messages show
/// @param token the fencing token, which is greater than those of all earlier holders
public record Fence(String name, long token) {
    public Fence {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a fence needs the name of a lock");
        }
    }

    /// Returns the fence of a grant. If the grant holds several locks, the fence is for the first.
    public static Fence of(Grant grant) {
        return new Fence(grant.names().get(0), grant.token());
    }
}
