package io.althing.journal;

import io.althing.journal.disk.Disk;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads what is still usable in a journal that may be damaged: the entries that follow the store's
/// last applied entry, up to the first gap. Damage to earlier entries does not matter, because the
/// store has applied them already. No file is changed. Not thread-safe.
public final class JournalSalvage implements AutoCloseable {
    private final JournalOptions options;
    private final LogPosition applied;
    private final List<JournalSegment> journalSegments = new ArrayList<>();
    private final EntryIndex index;
    private long lastTerm;
    private long highestIndex;

    /// Whether damage follows the last accepted entry. The lost records may have replaced it.
    private boolean isAfterDamage;

    /// Whether the journal has another entry than the store at the store's index. The entries after
    /// it were then never committed.
    private boolean isDiverged;

    private JournalSalvage(JournalOptions options, LogPosition applied) {
        this.options = options;
        this.applied = applied;
        this.index = new EntryIndex(applied.index() + 1);
    }

    /// Reads the segments in a directory, which need not exist.
    ///
    /// @param applied the position of the last entry that the store has applied
    /// @throws JournalException if a segment has another format
    public static JournalSalvage read(Disk disk, Path directory, JournalOptions options, LogPosition applied)
            throws IOException, JournalException {
        var salvage = new JournalSalvage(options, applied);
        try {
            JournalSegment.openAll(disk, directory, salvage.journalSegments);
            for (int i = 0; i < salvage.journalSegments.size(); i++) {
                salvage.readSegment(i);
            }
            return salvage;
        } catch (IOException | JournalException e) {
            salvage.close();
            throw e;
        }
    }

    private void readSegment(int position) throws IOException, JournalException {
        JournalSegment segment = journalSegments.get(position);
        SegmentHeader header = headerAt(position);
        SegmentHeader following = headerAt(position + 1);
        boolean hasKnownEnd = following != null && following.segment() == segment.number() + 1;
        long end = following != null && hasKnownEnd ? following.previousEnd() : Long.MAX_VALUE;
        var scan = new SegmentScan(
                segment.file()::read,
                Math.min(segment.file().size(), end),
                segment.number(),
                header == null ? 0 : header.chain(),
                options.recordMaxBytes());
        while (true) {
            if (scan.next() instanceof SegmentScan.Batch batch) {
                batch.records().forEach(located -> accept(segment, located));
            } else {
                isAfterDamage |= scan.end() != end;
                if (scan.skipDamage() == null) {
                    return;
                }
            }
        }
    }

    private @Nullable SegmentHeader headerAt(int position) throws IOException, JournalException {
        try {
            return position < journalSegments.size()
                    ? journalSegments.get(position).header()
                    : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private void accept(JournalSegment segment, SegmentScan.Located located) {
        JournalRecord record = located.record();
        if (!record.kind().isEntry() && record.kind() != RecordKind.RESET) {
            return;
        }
        highestIndex = Math.max(highestIndex, record.index());
        if (record.index() <= applied.index()) {
            index.clear(applied.index() + 1);
            isDiverged = record.index() == applied.index() && record.term() != applied.term();
        } else if (record.kind().isEntry() && !isDiverged && continuesLog(record)) {
            index.put(record.index(), EntryIndex.Location.of(segment, located));
            lastTerm = record.term();
            isAfterDamage = false;
        } else {
            isAfterDamage = true;
        }
    }

    private boolean continuesLog(JournalRecord entry) {
        if (isAfterDamage && entry.index() > applied.index() + 1) {
            // Two neighbouring entries of one term are from the same leader's log.
            return entry.index() == index.endIndex() && entry.term() == lastTerm;
        }
        return entry.index() <= index.endIndex() && entry.term() >= applied.term();
    }

    /// Returns the highest index in any intact record. If the entries of [#entry] end earlier, the
    /// entries in between are lost, or were never committed.
    public long highestIndex() {
        return highestIndex;
    }

    /// Returns the entry with this index, or null if it is not among those that continue the store.
    public @Nullable LogEntry entry(long entryIndex) throws IOException {
        List<EntryIndex.Location> found = index.from(entryIndex, 1);
        return found.isEmpty() ? null : found.getFirst().read(new JournalRecord.Checksum(), options);
    }

    @Override
    public void close() {
        JournalSegment.closeAll(journalSegments);
    }
}
