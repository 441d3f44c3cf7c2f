package io.althing.journal;

import org.jspecify.annotations.Nullable;

/// The type of a record in the journal. The codes are stored on disk, so never renumber them.
enum RecordKind {
    /// The first record of each append; see [BatchHeader].
    BATCH(1),
    /// Stores the member's current Raft term and its vote.
    HARD_STATE(2),
    /// Says that the log starts after this position, because the earlier entries are compacted.
    START(3),
    /// Sets the start of the log like START, and also discards all entries that were written before
    /// this record.
    RESET(4),
    /// Holds the position of the last entry before this segment. It is needed because the older
    /// segment with that entry may have been deleted.
    TAIL(5),
    NOOP(16),
    COMMAND(17),
    CONFIGURATION(18);

    /// The code of an entry record is its entry kind's code plus this.
    static final int ENTRY_BASE = 16;

    final byte code;

    RecordKind(int code) {
        this.code = (byte) code;
    }

    static @Nullable RecordKind of(byte code) {
        return switch (code) {
            case 1 -> BATCH;
            case 2 -> HARD_STATE;
            case 3 -> START;
            case 4 -> RESET;
            case 5 -> TAIL;
            case 16 -> NOOP;
            case 17 -> COMMAND;
            case 18 -> CONFIGURATION;
            default -> null;
        };
    }

    boolean isEntry() {
        return code >= ENTRY_BASE;
    }
}
