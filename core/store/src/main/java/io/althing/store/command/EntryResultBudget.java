package io.althing.store.command;

import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.Limit;
import io.althing.store.share.FairShares;
import io.althing.store.share.FairSlots;

/// Limits the total size of the results of one log entry. Every member builds these results, so a
/// huge result would exhaust the heap of all members, and again after each restart.
///
/// A command whose result does not fit is still applied, because the state must not depend on the
/// size of results.
public final class EntryResultBudget implements MemoryBudget {
    @Limit(
            of = "results of the writes in one log entry",
            per = Limit.Per.CLUSTER,
            shared = true,
            unit = Limit.Unit.BYTES,
            beyond = "the write is applied, and the client gets an error in place of its result")
    public static final long BYTES_MAX = 32L << 20;

    /// A result up to this size always fits, whatever the other commands of the entry return.
    private static final long SMALL_BYTES = 16 << 10;

    private final FairSlots byOwner = new FairSlots(BYTES_MAX);
    private String owner = FairShares.NO_OWNER;
    private long left = BYTES_MAX;
    private long leftAtBegin = BYTES_MAX;
    private boolean isExceeded;

    /// Begins the next command.
    ///
    /// @param nextOwner the owner whose share pays for the result
    public void begin(String nextOwner) {
        if (!owner.isEmpty()) {
            byOwner.add(owner, leftAtBegin - left);
        }
        owner = nextOwner;
        leftAtBegin = left;
        isExceeded = false;
    }

    /// Returns whether the result of the current command was too large.
    public boolean isExceeded() {
        return isExceeded;
    }

    public long bytes() {
        return BYTES_MAX - left;
    }

    public boolean tryReserve(long bytes) {
        long resultBytes = leftAtBegin - left + bytes;
        isExceeded |= bytes > left
                && resultBytes > SMALL_BYTES
                && (owner.isEmpty() || FairShares.isLarge(BYTES_MAX, byOwner.heldBy(owner) + resultBytes));
        // If the result is dropped, release its bytes for the next command.
        left = isExceeded ? leftAtBegin : left - bytes;
        return !isExceeded;
    }

    @Override
    public void reserve(long bytes) {
        if (!tryReserve(bytes)) {
            throw new Refused(Failure.APPLIED_WITHOUT_RESPONSE);
        }
    }
}
