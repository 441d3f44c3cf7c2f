package io.althing.journal;

/// The size limits of a journal.
///
/// @param segmentBytes the size at which a segment is full and the next one begins
/// @param recordMaxBytes the maximum size of a record. Writing a longer record is refused, and
///     reading one counts as corruption
public record JournalOptions(int segmentBytes, int recordMaxBytes) {
    /// The options for production. A segment has 64 MiB, unless the system property
    /// `althing.segment.bytes` gives its size, as in the soak test.
    public static final JournalOptions DEFAULT =
            new JournalOptions(Integer.getInteger("althing.segment.bytes", 64 << 20), 16 << 20);

    /// Returns these options with segments of at most `bytes`.
    public JournalOptions withSegmentsUpTo(long bytes) {
        return new JournalOptions((int) Math.min(segmentBytes, bytes), recordMaxBytes);
    }
}
