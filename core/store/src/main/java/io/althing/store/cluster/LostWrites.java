package io.althing.store.cluster;

/// Marks the last promotion of a standby that may have lost writes. In those writes, the old
/// primary may have given clients ids, sequence numbers or fencing tokens that this cluster has
/// never seen. None of them may be issued again.
///
/// A number that is derived from the revision needs no care, because the revision jumps at such a
/// promotion. A feature that stores its own counter must call [#mayAffect] before it uses the
/// counter, and skip numbers if the result is true. That includes a counter that does not exist
/// here yet, because the old primary may have created it.
///
/// @param revision the revision to which the cluster jumped; 0 if no write was ever lost
/// @param timeMillis the time of that promotion
public record LostWrites(long revision, long timeMillis) {

    public static final LostWrites NONE = new LostWrites(0, 0);

    /// The jump of a number that has only 32 bits, or that people type.
    public static final int SMALL_JUMP = 10_000_000;

    /// The clock decides a jump only if it is at least this far ahead of the number.
    private static final long LEAD_MIN = 1_000_000;

    /// The jump of a revision that is ahead of the clock.
    private static final long JUMP_WITHOUT_CLOCK = 1_000_000_000;

    /// The start of the year 2026.
    private static final long ORIGIN_MILLIS = 1_767_225_600_000L;

    private static final long REVISIONS_PER_MILLI = 1_000;

    /// Bounds the effect of a clock that is decades ahead. Features shift revisions left by up to
    /// 12 bits.
    private static final long BY_TIME_MAX = 1L << 50;

    /// Chooses the revision after the next promotion: the number of microseconds since 2026, which
    /// grows faster than any cluster writes. A fixed jump would not do, because the old primary may
    /// itself have jumped since the standby last heard of it, and because two standbys would jump
    /// to the same number. A fixed jump remains for a clock that is wrong, or for imported
    /// revisions.
    ///
    /// @param knownRevision the greatest revision that is known to have been issued
    public LostWrites next(long knownRevision, long nowMillis) {
        long byTime = Math.min((nowMillis - ORIGIN_MILLIS) * REVISIONS_PER_MILLI, BY_TIME_MAX);
        if (byTime >= knownRevision + LEAD_MIN) {
            return new LostWrites(byTime, nowMillis);
        }
        long sinceLastMillis = revision == 0 ? 0 : Math.clamp(nowMillis - timeMillis, 0, JUMP_WITHOUT_CLOCK);
        return new LostWrites(knownRevision + JUMP_WITHOUT_CLOCK + sinceLastMillis * REVISIONS_PER_MILLI, nowMillis);
    }

    /// Returns whether a lost write may have changed a row.
    ///
    /// @param modRevision the revision of the row's last change; 0 if the row does not exist
    public boolean mayAffect(long modRevision) {
        return modRevision < revision;
    }

    /// Returns a value of a 64-bit counter that is beyond all values which lost writes gave it.
    ///
    /// @param modRevision the revision at which the counter got `value`; 0 if it has no row
    public long skip(long value, long modRevision) {
        if (!mayAffect(modRevision)) {
            return value;
        }
        return value <= revision - LEAD_MIN ? revision : Math.addExact(value, revision);
    }

    /// Works like [#skip] for a counter of 32 bits, which can jump only by ten million.
    /// A counter that has used half of its range no longer jumps.
    public int skipSmall(int value, long modRevision) {
        return mayAffect(modRevision) && value < Integer.MAX_VALUE / 2 ? value + SMALL_JUMP : value;
    }
}
