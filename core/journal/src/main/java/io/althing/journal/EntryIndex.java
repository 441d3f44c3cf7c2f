package io.althing.journal;

import io.althing.raft.log.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Maps the index of each log entry to its location in the segments. The writer changes it while
/// other threads read through [Journal#read], so it has its own lock. No other lock is taken while
/// that lock is held.
final class EntryIndex {
    /// The place of an entry's record on disk.
    ///
    /// @param length the size of the whole record in bytes
    /// @param chain the checksum of the previous record, which is needed to verify this one
    record Location(JournalSegment journalSegment, int offset, int length, int chain) {
        static Location of(JournalSegment journalSegment, SegmentScan.Located located) {
            return new Location(
                    journalSegment, located.offset(), located.record().sizeBytes(), located.chainBefore());
        }

        /// Reads the entry, or returns null if its record is not intact.
        @Nullable
        LogEntry read(JournalRecord.Checksum checksum, JournalOptions options) throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate(length);
            journalSegment.file().read(bytes, offset);
            JournalRecord record = JournalRecord.decode(
                    bytes.flip(), 0, checksum, chain, journalSegment.number(), offset, options.recordMaxBytes());
            return record == null ? null : JournalState.entry(record);
        }
    }

    private final List<Location> locations = new ArrayList<>();
    private long firstIndex;
    private int dropped;

    EntryIndex(long firstIndex) {
        this.firstIndex = firstIndex;
    }

    synchronized long endIndex() {
        return firstIndex + locations.size() - dropped;
    }

    /// Sets the location of the entry at `index`, and forgets all entries after it.
    synchronized void put(long index, Location location) {
        truncate(index);
        if (locations.size() == dropped) {
            firstIndex = index;
        }
        locations.add(location);
    }

    private void truncate(long index) {
        int keep = Math.max(dropped, dropped + (int) (index - firstIndex));
        if (keep < locations.size()) {
            locations.subList(keep, locations.size()).clear();
        }
    }

    synchronized void dropBefore(long index) {
        while (firstIndex < index && dropped < locations.size()) {
            firstIndex++;
            dropped++;
        }
        firstIndex = Math.max(firstIndex, index);
        // Shrink the list only when more than half of it is dropped, so that the cost per entry stays constant.
        if (dropped > locations.size() / 2) {
            locations.subList(0, dropped).clear();
            dropped = 0;
        }
    }

    synchronized void clear(long nextIndex) {
        locations.clear();
        dropped = 0;
        firstIndex = nextIndex;
    }

    /// Returns the locations of the entries from `index` on, up to a total size of `maxBytes`. The
    /// first entry is returned even if it is larger.
    synchronized List<Location> from(long index, int maxBytes) {
        List<Location> found = new ArrayList<>();
        if (index < firstIndex) {
            return found;
        }
        long bytes = 0;
        for (long i = dropped + (index - firstIndex); i < locations.size(); i++) {
            Location location = locations.get((int) i);
            bytes += location.length;
            if (bytes > maxBytes && !found.isEmpty()) {
                break;
            }
            found.add(location);
        }
        return found;
    }

    /// Returns the number of the oldest segment that holds a needed entry, or `newest` if there is
    /// no entry.
    synchronized long firstSegment(long newest) {
        return dropped < locations.size()
                ? locations.get(dropped).journalSegment.number()
                : newest;
    }
}
