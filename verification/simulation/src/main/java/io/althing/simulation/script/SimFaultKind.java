package io.althing.simulation.script;

import java.util.EnumSet;
import java.util.Set;

/// The kinds of faults. Each has a target member and an amount, whose meaning depends on the kind.
public enum SimFaultKind {
    /// Crashes a member. The amount selects which unsynced writes survive, and whether the member
    /// restarts soon.
    CRASH,
    /// Crashes a member right after it has sent a message of a kind that the amount selects.
    CRASH_ON_SEND,
    /// Makes the member's machine lose power at a later sync or disk operation.
    POWER_LOSS,
    /// Starts a member that is down.
    RESTART,
    /// Pauses a member's process for `amount` milliseconds. If the amount is odd, its outgoing
    /// links are delayed for the same time.
    PAUSE,
    /// Pauses a client for `amount` milliseconds.
    PAUSE_CLIENT,
    /// Splits the members into two groups that cannot reach each other. The bits of the amount
    /// select the members of one group.
    PARTITION,
    /// Cuts links like [#PARTITION], but only in one direction.
    ONE_WAY,
    /// Splits the other members into two groups that cannot reach each other. The target member can
    /// still reach both groups.
    BRIDGE,
    /// Cuts links so that each member can reach only its two neighbors in a ring.
    RING,
    /// Isolates the leader.
    ISOLATE_LEADER,
    /// Isolates a member just before it sends a message of a kind that the amount selects, so that
    /// this message is lost. Up to five such messages are let through first.
    ISOLATE_ON_SEND,
    /// Delays the messages from the target member to another member. `amount / 8` is the duration
    /// in milliseconds, and `amount % 8` selects the receiver.
    CLOG,
    /// Drops all messages of one kind that the member sends. `amount / 8` is the duration in
    /// milliseconds, and `amount % 8` selects the kind.
    LOSE_KIND,
    /// Heals all links.
    HEAL,
    /// Makes the member's next file sync fail. The writes that this sync covers never become
    /// durable.
    FAILED_SYNC,
    /// Makes the member's disk full for `amount` milliseconds.
    FULL_DISK,
    /// Slows the member's disk for `amount` milliseconds.
    SLOW_DISK,
    /// Slows the thread of the lease timers for `amount` milliseconds, so that it learns late what
    /// the store has applied.
    SLOW_LEASES,
    /// Starts two members on each other's disks, where they must refuse to serve.
    SWAP_DISKS,
    /// Replaces the disk by an empty one while other members lose their power.
    WIPE,
    /// Replaces the disk by an empty one right after the member has acknowledged its first entries,
    /// before the id of its data directory is published in the log. This must be the only fault of
    /// its script, because the other members would forget that id in a restart.
    WIPE_ON_ACKNOWLEDGEMENT,
    /// Flips a bit of the journal.
    BIT_FLIP,
    /// Makes a sector of the journal unreadable.
    READ_ERROR,
    /// Writes a sector of the journal to the place of another.
    MISDIRECTED_WRITE,
    /// Deletes a file of the journal.
    LOSE_FILE,
    /// Crashes the member and the others that the bits of the amount select one second later, and
    /// damages the write that is their last one now. They must refuse to start. The damage is then
    /// undone.
    DAMAGE_END,
    /// Transfers leadership to the target member. If the amount is odd, a second transfer to the
    /// next member follows at once.
    TRANSFER,
    /// Changes the membership. Depending on the amount, it demotes the target member to a learner,
    /// removes it, restores all members, adds a member or replaces one.
    RECONFIGURE,
    /// Sets the wall clock of a machine `amount` hours ahead, or behind if the amount is odd. The
    /// error survives restarts. The amount 0 corrects the clock again.
    CLOCK_JUMP,

    /// Copies the member's disk now, and later starts the member on that copy. That happens once all
    /// other members have heard of a promise that the copy lacks, and `amount` milliseconds have passed.
    OLD_COPY;

    private static final Set<SimFaultKind> DAMAGE =
            EnumSet.of(WIPE, WIPE_ON_ACKNOWLEDGEMENT, BIT_FLIP, READ_ERROR, LOSE_FILE, MISDIRECTED_WRITE);

    /// Returns whether this fault destroys acknowledged data. A cluster survives that only on a
    /// minority of its members.
    public boolean isDamage() {
        return DAMAGE.contains(this);
    }
}
