package io.althing.node;

/// The state of one member with regard to an [ApplyStep], usually a command, that an operator wants
/// to skip. A member is *blocked* if it hangs in a step, or refuses to apply a step that has killed
/// it repeatedly.
public enum SkipState {
    /// The member is blocked at this step.
    BLOCKED,
    /// The member is blocked at another step of the same log entry.
    BLOCKED_NEARBY,
    /// The member has not finished that log entry, and is not blocked at it.
    BEHIND,
    /// The member is past that log entry, and has not saved a decision to skip the step.
    APPLIED,
    /// The member has saved the decision to skip the step.
    SKIPS,
    /// The member has saved that decision, but is in the middle of the entry. So it ends its
    /// process, and skips the step after its next start.
    SKIPS_AFTER_RESTART;

    public boolean isBlocked() {
        return this == BLOCKED || this == BLOCKED_NEARBY;
    }

    public boolean isDecided() {
        return this == SKIPS || this == SKIPS_AFTER_RESTART;
    }
}
