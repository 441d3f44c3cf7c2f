package io.althing.node.maintenance;

import io.althing.node.membership.TransferTarget;
import io.althing.raft.Raft;
import io.althing.raft.RaftInput;
import io.althing.raft.RaftRole;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Transfers leadership away from a member whose disk has stopped responding. Heartbeats need no
/// disk, so the other members would not notice the problem. Meanwhile, every write that needs this
/// member for its majority would wait. Used on the core thread only.
public final class DiskStallMonitor {
    private static final System.Logger LOG = System.getLogger(DiskStallMonitor.class.getName());

    private final Raft raft;
    private final LongSupplier stalledNanos;
    private final Consumer<RaftInput> step;
    private final long timeoutNanos;
    private boolean isStalled;
    private long nextAttemptNanos;

    /// Creates the monitor.
    ///
    /// @param stalledNanos returns how long the current journal write has taken so far
    /// @param timeoutNanos the disk counts as stalled when a write takes this long
    public DiskStallMonitor(Raft raft, LongSupplier stalledNanos, Consumer<RaftInput> step, long timeoutNanos) {
        this.raft = raft;
        this.stalledNanos = stalledNanos;
        this.step = step;
        this.timeoutNanos = timeoutNanos;
    }

    public void tick(long nowNanos) {
        long nanos = stalledNanos.getAsLong();
        if (nanos < timeoutNanos) {
            if (isStalled) {
                isStalled = false;
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=disk_answers note=\"writes to the journal complete again\"");
            }
            return;
        }
        if (!isStalled) {
            isStalled = true;
            nextAttemptNanos = nowNanos;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=disk_stalled ms={0} note=\"a write to the journal has not completed; check this"
                            + " member's disk\"",
                    Long.toString(nanos / 1_000_000));
        }
        Raft.RaftStatus status = raft.status();
        if (status.role() == RaftRole.LEADER && nextAttemptNanos - nowNanos <= 0) {
            nextAttemptNanos = nowNanos + timeoutNanos;
            TransferTarget.select(raft.progress(), status.configuration()::isVoter)
                    .ifPresent(to -> step.accept(new RaftInput.TransferLeadership(to)));
        }
    }
}
