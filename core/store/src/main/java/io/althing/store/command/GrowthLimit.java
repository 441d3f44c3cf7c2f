package io.althing.store.command;

import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.Limit;
import org.jspecify.annotations.Nullable;

/// Says whether a request to a module may add rows, bytes or leases to the store. The member that
/// proposes the request chooses the constant from its own quotas. The limit is part of the command,
/// so all members reach the same result, even if their quotas differ.
///
/// The store runs the request, measures what it has really added, and undoes it if that is too
/// much. So renewals, releases, deletions and overwrites succeed in a full feature, and the feature
/// need not declare which operations add data. The few bytes that a renewal adds are not counted:
/// see [io.althing.store.module.Workspace#runOutsideQuota].
///
/// The ordinals are stored in the log, so add new constants only at the end.
public enum GrowthLimit {
    /// The request may add any amount.
    NONE,
    /// The feature has reached its quota. The request may add no row, and only a few bytes, unless
    /// it uses the reserve: see [io.althing.store.module.Workspace#useQuotaReserve].
    FEATURE_FULL,
    /// The feature is far above its quota. The request may add nothing.
    FEATURE_OVERFULL,
    /// The user has too many old versions. The request may add no row, and only a few bytes.
    USER_FULL,
    /// The heap for leases is full. The request may add no lease.
    LEASES_FULL,
    /// The feature has also used up the reserve above its quota. The request may add no row, and
    /// only a few bytes.
    RESERVE_FULL;

    /// A renewal stores a later time or a higher number, whose encoding can be a little longer.
    @Limit(
            of = "growth of existing items by one write while a feature is at its quota",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES)
    private static final int SLACK_BYTES = 256;

    /// Returns why a request that has added these amounts must be undone, or null if it may stay.
    /// The amounts are negative if the request has removed more than it has added.
    public @Nullable Failure refusal(long bytes, long rows, long leases) {
        boolean hasGrown = bytes > SLACK_BYTES || bytes > 0 && rows > 0;
        return switch (this) {
            case NONE -> null;
            case FEATURE_FULL, RESERVE_FULL -> hasGrown ? Failure.FEATURE_FULL : null;
            case FEATURE_OVERFULL -> bytes > 0 ? Failure.FEATURE_FULL : null;
            case USER_FULL -> hasGrown ? Failure.STORED_BYTES_LIMIT : null;
            case LEASES_FULL -> leases > 0 ? Failure.TOO_MANY_LEASES : null;
        };
    }
}
