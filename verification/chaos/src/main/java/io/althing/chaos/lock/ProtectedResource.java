package io.althing.chaos.lock;

import io.althing.client.coordination.Grant;
import io.althing.client.error.StaleTokenException;

/// A number that a lock protects. A holder reads it and later writes a number greater by one. Two
/// concurrent holders lose an update.
interface ProtectedResource {
    /// Returns the number.
    ///
    /// @throws StaleTokenException if the token of the grant is refused
    long read(Grant grant);

    /// Writes the number.
    ///
    /// @param isSafe whether the holder's last check found its grant safe
    /// @throws StaleTokenException if the token of the grant is rejected
    void write(Grant grant, long number, boolean isSafe);
}
