package io.althing.chaos.lock;

import io.althing.client.coordination.Grant;

/// A number that a lock protects. A holder reads it and later writes a number greater by one. Two
/// concurrent holders lose an update.
interface ProtectedResource {
    /// Returns the number.
    ///
    /// @throws StaleToken if the token of the grant is refused
    long read(Grant grant) throws StaleToken;

    /// Writes the number.
    ///
    /// @param isSafe whether the holder's last check found its grant safe
    /// @throws StaleToken if the token of the grant is rejected
    void write(Grant grant, long number, boolean isSafe) throws StaleToken;

    /// Thrown when the resource has seen a later fencing token, which means that another client has
    /// held the lock since.
    final class StaleToken extends Exception {
        private static final long serialVersionUID = 1;
    }
}
