package io.althing.node.condition;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Metrics of the failures that occurred while this member applied the log, since its start.
public final class ApplyHealth {
    /// The number of commands and lease-end handlers that threw an exception and were rolled back,
    /// or that an operator has skipped.
    public final AtomicLong failures = new AtomicLong();

    /// The index of the log entry with the latest such failure; 0 if there was none.
    public volatile long lastFailureIndex;

    /// Whether the apply thread has made no progress in one step for longer than a request may take.
    public volatile boolean isStuck;

    /// Whether this member has stopped applying before a command that has killed it repeatedly.
    public volatile boolean isHeld;

    /// The command at which this member is stuck or held, as `ctl skip-command` takes it; empty if
    /// there is none.
    public volatile String blockedCommand = "";

    /// Whether a majority of the voters is blocked at the same log entry as this member. The users
    /// in this member's state are then the latest ones, although no linearizable read succeeds.
    public volatile boolean isMajorityBlocked;

    /// The number of features whose controllers hang in their work on an object.
    public final AtomicInteger stuckControllers = new AtomicInteger();

    /// Returns why this member applies no writes, or an empty string if it does.
    public String whyBlocked() {
        String command = blockedCommand.isEmpty() ? "" : " " + blockedCommand;
        if (isHeld) {
            return "this member does not apply the command" + command
                    + ", which has killed it repeatedly: see event=apply_held";
        }
        return isStuck
                ? "the apply thread is stuck" + (command.isEmpty() ? "" : " in the command" + command)
                        + ": see event=apply_stuck"
                : "";
    }
}
