package io.althing.platform.state;

/// Derives the id of the lease with which a live migration holds its *stand-ins*. A stand-in is the
/// copy of a lock, or of another item, that a session in the old system holds.
public final class StandInLeases {
    private static final int REVISION_BITS = 52;
    private static final long LEASE_MARK = 0x2AB;

    private StandInLeases() {}

    /// Returns the id of the lease for a migration that begins at a revision.
    public static long leaseAt(long revision) {
        return LEASE_MARK << REVISION_BITS | revision;
    }

    /// Returns whether [#leaseAt] can return this id.
    public static boolean mayBeLease(long id) {
        return id >>> REVISION_BITS == LEASE_MARK;
    }
}
