package io.althing.backup;

import io.althing.backup.storage.BackupStorage.StoredObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The contents of one cluster's backup, derived only from the names and sizes of its objects.
///
/// @param fullBackups the complete full backups, sorted by log index, with their sizes in bytes
/// @param unfinished the full backups that have no manifest, because they are in progress or have
///     failed
/// @param segments the log segments, sorted by first index, with their sizes in bytes
/// @param parts the object names of the parts and the fingerprint of each full backup, complete or not
public record BackupCatalog(
        NavigableMap<FullBackupName, Long> fullBackups,
        List<FullBackupName> unfinished,
        NavigableMap<LogSegmentName, Long> segments,
        SortedMap<FullBackupName, List<String>> parts) {
    /// Builds the catalog from a listing. Objects with unknown names are ignored.
    ///
    /// @param stored the listed objects, whose names all begin with `prefix`
    /// @param prefix the cluster's folder
    public static BackupCatalog of(Collection<StoredObject> stored, String prefix) {
        NavigableMap<LogSegmentName, Long> segments = new TreeMap<>();
        NavigableMap<FullBackupName, Long> fullBackups = new TreeMap<>();
        SortedMap<FullBackupName, List<String>> parts = new TreeMap<>();
        SortedMap<FullBackupName, Long> bytes = new TreeMap<>();
        for (StoredObject each : stored) {
            String name = each.name().substring(prefix.length());
            LogSegmentName segment = ObjectNames.segment(name);
            FullBackupName full = ObjectNames.full(name);
            if (segment != null) {
                segments.put(segment, each.sizeBytes());
            } else if (full != null && name.equals(full.manifest())) {
                fullBackups.put(full, 0L);
            } else if (full != null) {
                parts.computeIfAbsent(full, any -> new ArrayList<>()).add(name);
                bytes.merge(full, name.equals(full.fingerprint()) ? 0 : each.sizeBytes(), Long::sum);
            }
        }
        fullBackups.replaceAll((full, none) -> bytes.getOrDefault(full, none));
        List<FullBackupName> unfinished = parts.keySet().stream()
                .filter(full -> !fullBackups.containsKey(full))
                .toList();
        return new BackupCatalog(
                Collections.unmodifiableNavigableMap(fullBackups),
                unfinished,
                Collections.unmodifiableNavigableMap(segments),
                Collections.unmodifiableSortedMap(parts));
    }

    boolean hasFingerprint(FullBackupName full) {
        return parts.getOrDefault(full, List.of()).contains(full.fingerprint());
    }

    /// Returns the segment that reaches furthest into the log, or null if there is no segment.
    @Nullable
    LogSegmentName lastSegment() {
        LogSegmentName last = null;
        for (LogSegmentName each : segments.keySet()) {
            last = last == null || each.lastIndex() >= last.lastIndex() ? each : last;
        }
        return last;
    }

    @Nullable
    FullBackupName lastFullBackup() {
        return fullBackups.isEmpty() ? null : fullBackups.lastKey();
    }

    /// Returns the index of the last log entry that a segment or a full backup contains, or 0 if
    /// the backup is empty.
    public long endIndex() {
        LogSegmentName segment = lastSegment();
        FullBackupName full = lastFullBackup();
        return Math.max(segment == null ? 0 : segment.lastIndex(), full == null ? 0 : full.index());
    }

    /// A sequence of log segments without a gap.
    ///
    /// @param revision the highest revision that these segments record
    public record Run(
            long firstIndex, long lastIndex, long revision, Instant from, Instant to, int segments, long bytes) {
        private Run with(LogSegmentName segment, long more) {
            return new Run(
                    firstIndex,
                    Math.max(lastIndex, segment.lastIndex()),
                    Math.max(revision, segment.revision()),
                    from.isBefore(segment.time()) ? from : segment.time(),
                    to.isAfter(segment.time()) ? to : segment.time(),
                    segments + 1,
                    bytes + more);
        }
    }

    /// Groups the segments into sequences without gaps, in the order of the log.
    public List<Run> runs() {
        List<Run> runs = new ArrayList<>();
        segments.forEach((segment, size) -> {
            boolean isNext =
                    !runs.isEmpty() && segment.firstIndex() <= runs.getLast().lastIndex() + 1;
            Run run = isNext
                    ? runs.removeLast()
                    : new Run(segment.firstIndex(), 0, 0, segment.time(), segment.time(), 0, 0);
            runs.add(run.with(segment, size));
        });
        return runs;
    }

    /// Returns this catalog with only the segments that match.
    BackupCatalog withSegments(Predicate<LogSegmentName> isIncluded) {
        NavigableMap<LogSegmentName, Long> fewer = new TreeMap<>(segments);
        fewer.keySet().removeIf(isIncluded.negate());
        return new BackupCatalog(fullBackups, unfinished, Collections.unmodifiableNavigableMap(fewer), parts);
    }
}
