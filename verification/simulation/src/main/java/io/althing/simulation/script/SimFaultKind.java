package io.althing.simulation.script;

import java.util.EnumSet;
import java.util.Set;

/// The kinds of faults. Each has a target member and an amount, whose meaning depends on the kind.
public enum SimFaultKind {
    /// Crashes a member. The amount selects what survives of writes that were not synced, and
    /// whether the member restarts soon.
    CRASH,
    /// Crashes a member right after it has sent a message of some kind.
    CRASH_ON_SEND,
    /// Loses power at a later sync or disk operation.
    POWER_LOSS,
    /// Starts a member that is down.
    RESTART,
    /// Pauses a member's process for so many milliseconds; with an odd amount its latest messages
    /// are delayed too.
    PAUSE,
    /// Pauses a client for so many milliseconds.
    PAUSE_CLIENT,
    /// Separates the members whose bits are set from the others.
    PARTITION,
    /// Like PARTITION, but in one direction.
    ONE_WAY,
    /// Separates two halves that only the target member can reach.
    BRIDGE,
    /// Leaves every member links to two others.
    RING,
    /// Isolates the leader.
    ISOLATE_LEADER,
    /// Isolates a member when it sends a message of some kind, which is lost too; up to five such
    /// messages pass before.
    ISOLATE_ON_SEND,
    /// Delays the messages from one member to another by so many milliseconds.
    CLOG,
    /// Loses all messages of some kind that the member sends, for so many milliseconds.
    LOSE_KIND,
    /// Heals all links.
    HEAL,
    /// Fails the next sync; what it should have made durable is lost.
    FAILED_SYNC,
    /// Fills the disk for so many milliseconds.
    FULL_DISK,
    /// Slows the disk for so many milliseconds.
    SLOW_DISK,
    /// Slows the thread of the lease timers for so many milliseconds, so that it learns late what the
    /// store has applied.
    SLOW_LEASES,
    /// Starts two members on each other's disks, where they must refuse to serve.
    SWAP_DISKS,
    /// Replaces the disk by an empty one while other members lose their power.
    WIPE,
    /// Replaces the disk by an empty one right after the member has acknowledged its first entries,
    /// when its directory is not published yet. Alone in a script: the others know the directory
    /// only as long as they run.
    WIPE_ON_ACKNOWLEDGEMENT,
    /// Flips a bit of the journal.
    BIT_FLIP,
    /// Makes a sector of the journal unreadable.
    READ_ERROR,
    /// Writes a sector of the journal to the place of another.
    MISDIRECTED_WRITE,
    /// Deletes a file of the journal.
    LOSE_FILE,
    /// Transfers leadership to the target member; with an odd amount at once to the next member
    /// too.
    TRANSFER,
    /// Demotes the target member to a learner or removes it; or restores all members.
    RECONFIGURE,
    /// Sets the wall clock of a machine so many hours ahead, or behind if the amount is odd, also for
    /// later runs of its process. The amount 0 sets it right again.
    CLOCK_JUMP;

    private static final Set<SimFaultKind> DAMAGE =
            EnumSet.of(WIPE, WIPE_ON_ACKNOWLEDGEMENT, BIT_FLIP, READ_ERROR, LOSE_FILE, MISDIRECTED_WRITE);

    /// Whether it destroys acknowledged data, which a cluster survives on a minority only.
    public boolean isDamage() {
        return DAMAGE.contains(this);
    }
}
