package io.althing.chaos.fault;

import java.util.Locale;

/// All kinds of faults.
public enum FaultKind {
    KILL_LEADER("SIGKILL of the leader"),
    KILL_FOLLOWER("SIGKILL of another member"),
    KILL_MINORITY("SIGKILL of a minority"),
    KILL_ALL("SIGKILL of all members at once"),
    PAUSE("SIGSTOP, mostly of the leader"),
    ISOLATE("a member is isolated from all others"),
    ONE_WAY("messages from the leader are lost, messages to it arrive"),
    DEAF("messages to a member are lost, messages from it arrive"),
    BRIDGE("the link between two members is cut, and all others reach both"),
    STALL("the link between the leader and another member is clogged"),
    DELAY("messages between members are delayed"),
    FLIP("bits between members are flipped"),
    TEAR("connections between members break in the middle of messages"),
    DISK_FULL("a member's disk is full", Needs.DISK),
    SYNC_FAILURE("syncs of a member's disk fail", Needs.DISK),
    POWER_LOSS("a member loses what it has not synced", Needs.DISK),
    POWER_LOSS_ALL("all members lose what they have not synced, at once", Needs.DISK),
    CLOCK("the wall clock of a member, or of all, jumps by days", Needs.CLOCK),
    ROLLING_RESTART("all members are restarted, one after the other"),
    HANDOVER("leadership is transferred"),
    REPLACE("a member is removed and replaced by a new one");

    /// The capability that this machine needs to inject a kind of fault.
    public enum Needs {
        NOTHING,
        DISK,
        CLOCK
    }

    private final String description;
    private final Needs needs;

    FaultKind(String says) {
        this(says, Needs.NOTHING);
    }

    FaultKind(String says, Needs needs) {
        this.description = says;
        this.needs = needs;
    }

    public String description() {
        return description;
    }

    public Needs needs() {
        return needs;
    }

    /// Returns the name that is used on the command line.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns whether this fault must not overlap with others. That is the case if the cluster
    /// could not survive a further fault, or if operators would do this operation only on a healthy
    /// cluster.
    public boolean isExclusive() {
        return switch (this) {
            case KILL_MINORITY, KILL_ALL, POWER_LOSS_ALL, ROLLING_RESTART, HANDOVER, REPLACE -> true;
            default -> false;
        };
    }

    /// Returns whether this fault can make a member start again.
    public boolean restartsMembers() {
        return switch (this) {
            case PAUSE, ISOLATE, ONE_WAY, DEAF, BRIDGE, STALL, DELAY, FLIP, TEAR, CLOCK, HANDOVER -> false;
            default -> true;
        };
    }

    /// Returns whether this is planned maintenance of a healthy cluster. A client that retries may
    /// then see a delay, but no failure.
    public boolean isPlanned() {
        return this == ROLLING_RESTART || this == HANDOVER;
    }

    /// Returns whether the unaffected members must keep serving during this fault.
    public boolean mustKeepService() {
        return switch (this) {
            case KILL_ALL, POWER_LOSS_ALL, DELAY, FLIP, TEAR -> false;
            default -> true;
        };
    }
}
