package io.althing.backup;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Iterates over the consecutive log segments after a given index. The segments of two leaders can
/// overlap; then the iterator picks the one that reaches furthest.
final class SegmentIterator {
    private final List<LogSegmentName> segments;
    private int next;
    private long end;

    /// Creates an iterator over the segments in the catalog.
    ///
    /// @param from the index of the last entry that is already restored
    SegmentIterator(BackupCatalog backupCatalog, long from) {
        this.segments = new ArrayList<>(backupCatalog.segments().keySet());
        this.end = from;
    }

    /// Returns the next segment, or null if there is none that continues the log.
    @Nullable
    LogSegmentName next() {
        LogSegmentName best = null;
        while (next < segments.size() && segments.get(next).firstIndex() <= end + 1) {
            LogSegmentName each = segments.get(next++);
            if (each.lastIndex() > end && (best == null || each.lastIndex() > best.lastIndex())) {
                best = each;
            }
        }
        if (best != null) {
            end = best.lastIndex();
        }
        return best;
    }

    /// Iterates to the end and returns the index of the last entry.
    long end() {
        while (next() != null) {
            // Only the final position matters.
        }
        return end;
    }

    /// The first segment after the gap at which the iteration ended; null if there is no gap.
    @Nullable
    LogSegmentName firstAfterGap() {
        return next < segments.size() ? segments.get(next) : null;
    }
}
