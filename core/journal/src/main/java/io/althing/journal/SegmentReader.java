package io.althing.journal;

import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;

/// Lets tools read the entries of a segment without opening the journal, which would change it. The
/// member may be running. The entries include those that were never committed.
public final class SegmentReader {
    private SegmentReader() {}

    /// Returns whether this is the name of a segment. The names sort from the oldest to the newest.
    public static boolean isSegment(String fileName) {
        return JournalSegment.isSegment(fileName);
    }

    /// Passes the content of the intact batches to the listeners, in the order in which it was
    /// written.
    ///
    /// @param file only for messages
    /// @param tails receives the end of the log at the segment's start, and after each snapshot
    /// @throws JournalException if the segment has another format
    /// @throws IllegalArgumentException if the bytes do not start with the header of a segment
    public static void read(Path file, byte[] content, Consumer<LogPosition> tails, Consumer<LogEntry> entries)
            throws JournalException, IOException {
        SegmentHeader header = SegmentHeader.decode(file, ByteBuffer.wrap(content));
        SegmentScan scan = SegmentScan.of(content, header, JournalOptions.DEFAULT.recordMaxBytes());
        while (scan.next() instanceof SegmentScan.Batch batch) {
            for (SegmentScan.Located located : batch.records()) {
                JournalRecord record = located.record();
                switch (record.kind()) {
                    case TAIL -> tails.accept(new LogPosition(record.term(), record.index()));
                    case RESET -> tails.accept(JournalState.point(record).position());
                    case NOOP, COMMAND, CONFIGURATION -> entries.accept(JournalState.entry(record));
                    case BATCH, HARD_STATE, START -> {}
                }
            }
        }
    }
}
