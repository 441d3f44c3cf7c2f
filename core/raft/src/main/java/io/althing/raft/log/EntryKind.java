package io.althing.raft.log;

/// The type of a log entry's payload. The codes are stored on disk and sent over the network, so
/// never renumber them.
public enum EntryKind {
    /// The empty entry that a new leader appends first in its term.
    NOOP(0),
    /// Commands for the state machine; opaque to consensus.
    COMMAND(1),
    /// An encoded [io.althing.raft.membership.Configuration], in force from the moment it is
    /// appended.
    CONFIGURATION(2);

    private final int code;

    EntryKind(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /// Returns the kind with this code.
    ///
    /// @throws IllegalArgumentException if this version does not know the code
    public static EntryKind of(int code) {
        return switch (code) {
            case 0 -> NOOP;
            case 1 -> COMMAND;
            case 2 -> CONFIGURATION;
            default -> throw new IllegalArgumentException("unknown entry kind: " + code);
        };
    }
}
