package io.althing.store.cluster;

import org.jspecify.annotations.Nullable;

/// How far a standby has followed its primary.
///
/// @param primaryId the id of the cluster whose data the standby has; 0 before the first copy
/// @param primary the primary's state at the last received entry; null before the first copy
/// @param mismatches how often the state hash has differed from the primary's
/// @param problem why the standby makes no progress; empty if it does
/// @param copy the full copy that is being received; null if there is none
/// @param receivedBytes how much of `copy` is stored
/// @param entryCheck the checksum of the last received entry that had a time; 0 if there was none
///     since the full copy, and below feature level 2
public record StandbyState(
        long primaryId,
        @Nullable LogState primary,
        Progress progress,
        Need need,
        long mismatches,
        String problem,
        @Nullable FullCopy copy,
        long receivedBytes,
        long entryCheck) {

    public static final StandbyState NONE = new StandbyState(0, null, Progress.NONE, Need.ANY_COPY, 0, "", null, 0, 0);

    /// Begins the `problem` of a standby that cannot continue without giving up its data.
    public static final String STOPPED = "the standby has stopped, and keeps its data: ";

    /// What the standby needs next. The order of the constants is stored.
    public enum Need {
        /// The entries after the last one that it has.
        ENTRIES,
        /// A full copy, because it has no data, or because an operator has asked for one.
        ANY_COPY,
        /// An operator's decision, because its state hash differs from the primary's.
        REPAIR
    }

    /// What the standby has learned from its source.
    ///
    /// @param endRevision the greatest revision that the source is known to have
    /// @param completeMillis the standby has all writes that the primary acknowledged before this
    ///     time
    /// @param caughtUpMillis the last time at which the standby had everything that its source had
    /// @param checkedIndex the primary's last entry after which both state hashes were equal
    public record Progress(long endRevision, long completeMillis, long caughtUpMillis, long checkedIndex) {

        public static final Progress NONE = new Progress(0, 0, 0, 0);
    }

    /// Returns the index of the primary's last entry that the standby has; 0 before the first copy.
    public long index() {
        return primary == null ? 0 : primary.index();
    }

    /// Returns how far the standby is behind its source at most; -1 until it has a copy from it.
    public long lagMillis(long nowMillis) {
        long currentMillis = Math.max(progress.caughtUpMillis, progress.completeMillis);
        return currentMillis == 0 ? -1 : Math.max(0, nowMillis - currentMillis);
    }

    /// Returns whether the standby waits for an operator, or for its true source to return.
    public boolean isStopped() {
        return problem.startsWith(STOPPED);
    }

    public boolean hasCompleteCopy() {
        return copy != null && receivedBytes == copy.sizeBytes();
    }

    public StandbyState withProblem(String text) {
        return new StandbyState(primaryId, primary, progress, need, mismatches, text, copy, receivedBytes, entryCheck);
    }

    public StandbyState withEntryCheck(long check) {
        return new StandbyState(primaryId, primary, progress, need, mismatches, problem, copy, receivedBytes, check);
    }

    public StandbyState withCopy(@Nullable FullCopy next, long bytes) {
        return new StandbyState(primaryId, primary, progress, need, mismatches, "", next, bytes, entryCheck);
    }

    /// Returns the state with the data of a primary, and without a copy in progress.
    public StandbyState following(long clusterId, LogState state, Progress reached, Need next) {
        long count = mismatches + (next == Need.REPAIR ? 1 : 0);
        return new StandbyState(clusterId, state, reached, next, count, "", null, 0, 0);
    }
}
