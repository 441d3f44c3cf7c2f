package io.althing.journal;

/// The size limits of a journal.
///
/// @param segmentBytes the size at which a segment is full and the next one begins
/// @param recordMaxBytes the maximum size of a record. Writing a longer record is refused, and
///     reading one counts as corruption
public record JournalOptions(int segmentBytes, int recordMaxBytes) {
    public static final JournalOptions DEFAULT = new JournalOptions(64 << 20, 16 << 20);
}
