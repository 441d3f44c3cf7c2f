package io.althing.node.standby;

import io.althing.raft.Raft;
import io.althing.raft.log.LogEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Holds committed entries for standbys and backups until the journal has synced them. Thread-safe.
///
/// A member applies an entry once a majority has it, even if its own disk is behind. Until then,
/// its journal has nothing at that index, or an entry of an older term that was never committed.
public final class UnsyncedEntries {
    private final ArrayDeque<LogEntry> entries = new ArrayDeque<>();
    private long syncedIndex;

    /// Adds newly committed entries, before they are applied.
    public synchronized void advance(List<LogEntry> committed, Raft.RaftStatus status) {
        syncedIndex = Math.min(status.commitIndex(), status.durableIndex());
        entries.addAll(committed);
        while (!entries.isEmpty() && entries.getFirst().index() <= syncedIndex) {
            entries.removeFirst();
        }
    }

    /// Returns the index up to which the journal has the committed entries.
    public synchronized long syncedIndex() {
        return syncedIndex;
    }

    /// Returns the entries from `fromIndex` on, up to `maxBytes` but at least one. The list is empty
    /// if the first of them is not here.
    public synchronized List<LogEntry> read(long fromIndex, int maxBytes) {
        List<LogEntry> found = new ArrayList<>();
        long bytes = 0;
        for (LogEntry entry : entries) {
            if (entry.index() == fromIndex + found.size()) {
                bytes += entry.sizeBytes();
                if (bytes > maxBytes && !found.isEmpty()) {
                    break;
                }
                found.add(entry);
            }
        }
        return found;
    }
}
