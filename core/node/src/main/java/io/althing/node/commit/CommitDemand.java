package io.althing.node.commit;

import io.althing.node.environment.PeerMessage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Tells the leader whether this follower needs to hear of each commit at once; see [CommitNotices].
/// Used on the core thread only, unless noted.
///
/// The follower allows a delay when, for two seconds in a row, it has had no read and no watch of
/// keys, and at least 100 entries were committed each second. With fewer entries, a delay would save
/// little, because a notice would rarely cover several entries. The next read or watch withdraws
/// the permission at once.
public final class CommitDemand {
    static final long INTERVAL_NANOS = 1_000_000_000L;

    private static final int INTERVALS_MIN = 2;
    private static final int ENTRIES_PER_INTERVAL_MIN = 100;

    private final Executor core;
    private final LongSupplier committed;
    private final BooleanSupplier needsEachCommit;
    private final Consumer<PeerMessage> toLeader;
    private final AtomicBoolean hasNewDemand = new AtomicBoolean();
    private volatile boolean isAllowed;
    private long intervalEndNanos;
    private long commitIndexBefore;
    private int intervalsWithoutDemand;

    /// Creates a demand that allows no delay yet.
    ///
    /// @param committed returns this member's commit index
    /// @param needsEachCommit returns whether there is a lasting reason against a delay, such as an
    ///     open watch
    public CommitDemand(
            Executor core,
            LongSupplier committed,
            BooleanSupplier needsEachCommit,
            Consumer<PeerMessage> toLeader,
            long nowNanos) {
        this.core = core;
        this.committed = committed;
        this.needsEachCommit = needsEachCommit;
        this.toLeader = toLeader;
        this.intervalEndNanos = nowNanos + INTERVAL_NANOS;
    }

    /// Notes that a read or a watch begins. Thread-safe.
    public void raise() {
        // Only the first call of an interval writes, so that many readers do not contend.
        if (!hasNewDemand.get() && hasNewDemand.compareAndSet(false, true) && isAllowed) {
            core.execute(this::withdraw);
        }
    }

    private void withdraw() {
        intervalsWithoutDemand = 0;
        if (isAllowed) {
            isAllowed = false;
            toLeader.accept(new PeerMessage.CommitDelay(false));
        }
    }

    /// Gives, renews or withdraws the permission at the end of each interval.
    public void tick(long nowNanos) {
        if (nowNanos - intervalEndNanos < 0) {
            return;
        }
        long commitIndex = committed.getAsLong();
        boolean isSteady = commitIndex - commitIndexBefore >= ENTRIES_PER_INTERVAL_MIN;
        intervalEndNanos = nowNanos + INTERVAL_NANOS;
        commitIndexBefore = commitIndex;
        if (hasNewDemand.getAndSet(false) || !isSteady || needsEachCommit.getAsBoolean()) {
            withdraw();
        } else if (++intervalsWithoutDemand >= INTERVALS_MIN) {
            // Set the flag before the check, so that either this thread or the one in `raise` sees the other.
            isAllowed = true;
            if (hasNewDemand.get()) {
                withdraw();
            } else {
                toLeader.accept(new PeerMessage.CommitDelay(true));
            }
        }
    }
}
