package io.althing.platform.usage;

/// The rule for a limit that all users share, such as the leases of a cluster: its last eighth is kept for
/// users who have little. So one user cannot keep the others out, even if it has no limit of its own.
public final class SharedLimit {
    private SharedLimit() {}

    /// Returns whether a user may have no more.
    ///
    /// @param all how many all users have together
    /// @param own how many this user has; 0 for a caller without a user
    public static boolean isReached(long max, long all, long own) {
        return all >= max || (all >= max - max / 8 && own > max / 32);
    }
}
