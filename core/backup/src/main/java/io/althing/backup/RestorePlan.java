package io.althing.backup;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The objects that a restore needs: a full backup from before the restore point, and the log
/// segments after it. The plan is made from object names alone.
///
/// @param segments the segments in the order of the log. The restore point lies within the last one
///     or at its end
public record RestorePlan(FullBackupName fullBackup, List<LogSegmentName> segments, RestorePoint restorePoint) {
    public RestorePlan {
        segments = List.copyOf(segments);
    }

    /// Plans the restore to a point.
    ///
    /// @throws BackupException if the backup does not cover that point. The message says which
    ///     restore points are possible
    public static RestorePlan to(RestorePoint restorePoint, BackupCatalog backupCatalog) throws BackupException {
        return switch (restorePoint) {
            case RestorePoint.Latest _ -> latest(restorePoint, backupCatalog);
            case RestorePoint.At(var time) -> at(restorePoint, time, backupCatalog);
            case RestorePoint.Revision(var revision) -> revision(restorePoint, revision, backupCatalog);
            case RestorePoint.Index(var index) -> index(restorePoint, index, backupCatalog);
        };
    }

    /// Returns the timestamp of the last segment, or of the full backup if there is no segment. All
    /// restored entries had been applied by then.
    public Instant time() {
        return segments.isEmpty() ? fullBackup.time() : segments.getLast().time();
    }

    private static RestorePlan latest(RestorePoint restorePoint, BackupCatalog backupCatalog) throws BackupException {
        FullBackupName full = newest(backupCatalog, any -> true, "");
        Route route = new Route(backupCatalog, full);
        route.walk(any -> true);
        route.checkNoGap();
        return new RestorePlan(full, route.segments, restorePoint);
    }

    private static RestorePlan at(RestorePoint restorePoint, Instant time, BackupCatalog backupCatalog)
            throws BackupException {
        FullBackupName full =
                newest(backupCatalog, each -> !each.time().isAfter(time), "made by " + time + " or before");
        Route route = new Route(backupCatalog.withSegments(each -> !each.time().isAfter(time)), full);
        route.walk(any -> true);
        RestorePlan plan = new RestorePlan(full, route.segments, restorePoint);
        // Refuse if the archived log has a gap after this plan, because the missing entries may have been applied
        // before the requested time. A plan that ends exactly at that time cannot miss any.
        if (!plan.time().equals(time)) {
            Route on = new Route(backupCatalog, full, plan.endIndex());
            if (on.segmentIterator.next() == null) {
                on.checkNoGap();
            }
        }
        return plan;
    }

    private static RestorePlan revision(RestorePoint restorePoint, long revision, BackupCatalog backupCatalog)
            throws BackupException {
        // Prefer an earlier full backup to one at exactly this revision. The latter may contain later changes of
        // leases or users, and the same request must always restore the same state.
        FullBackupName exact = backupCatalog.fullBackups().keySet().stream()
                .filter(each -> each.revision() == revision)
                .findFirst()
                .orElse(null);
        boolean isBefore = backupCatalog.fullBackups().keySet().stream().anyMatch(each -> each.revision() < revision);
        FullBackupName full = exact != null && !isBefore
                ? exact
                : newest(backupCatalog, each -> each.revision() < revision, "of a revision up to " + revision);
        Route route = new Route(backupCatalog, full);
        if (full.revision() < revision && !route.walk(each -> each.revision() < revision)) {
            route.checkNoGap();
            throw new BackupException("the backup ends at revision " + route.revision() + " (" + route.time()
                    + "), before revision " + revision + "; choose a revision within the backup, or the latest state");
        }
        return new RestorePlan(full, route.segments, restorePoint);
    }

    private static RestorePlan index(RestorePoint restorePoint, long index, BackupCatalog backupCatalog)
            throws BackupException {
        FullBackupName full = newest(backupCatalog, each -> each.index() <= index, "of entry " + index + " or before");
        Route route = new Route(backupCatalog, full);
        if (full.index() < index && !route.walk(each -> each.lastIndex() < index)) {
            route.checkNoGap();
            throw new BackupException("the backup ends at entry " + route.end() + " (" + route.time()
                    + "), before entry " + index + "; choose an entry within the backup, or the latest state");
        }
        return new RestorePlan(full, route.segments, restorePoint);
    }

    private long endIndex() {
        return segments.isEmpty() ? fullBackup.index() : segments.getLast().lastIndex();
    }

    private static FullBackupName newest(BackupCatalog backupCatalog, Predicate<FullBackupName> isFit, String what)
            throws BackupException {
        FullBackupName found = null;
        for (FullBackupName each : backupCatalog.fullBackups().keySet()) {
            found = isFit.test(each) ? each : found;
        }
        if (found == null) {
            FullBackupName oldest = backupCatalog.fullBackups().isEmpty()
                    ? null
                    : backupCatalog.fullBackups().firstKey();
            throw new BackupException(
                    oldest == null
                            ? "there is no complete full backup, so nothing can be restored; check the place, and"
                                    + " whether the first full backup has finished"
                            : "there is no full backup " + what + ": the oldest one is of revision " + oldest.revision()
                                    + " (" + oldest.time() + "); choose a later restore point");
        }
        return found;
    }

    /// Collects the consecutive log segments that follow a full backup.
    private static final class Route {
        private final BackupCatalog backupCatalog;
        private final FullBackupName full;
        private final SegmentIterator segmentIterator;
        private final List<LogSegmentName> segments = new ArrayList<>();

        Route(BackupCatalog backupCatalog, FullBackupName full) {
            this(backupCatalog, full, full.index());
        }

        Route(BackupCatalog backupCatalog, FullBackupName full, long from) {
            this.backupCatalog = backupCatalog;
            this.full = full;
            this.segmentIterator = new SegmentIterator(backupCatalog, from);
        }

        /// Adds segments until one is added for which `isInsufficient` is false, and then returns
        /// true. Returns false if the segments run out first.
        boolean walk(Predicate<LogSegmentName> isInsufficient) {
            for (LogSegmentName each = segmentIterator.next(); each != null; each = segmentIterator.next()) {
                segments.add(each);
                if (!isInsufficient.test(each)) {
                    return true;
                }
            }
            return false;
        }

        long end() {
            return segmentIterator.end();
        }

        long revision() {
            return Stream.concat(Stream.of(full.revision()), segments.stream().map(LogSegmentName::revision))
                    .mapToLong(Long::longValue)
                    .max()
                    .orElse(0);
        }

        Instant time() {
            return segments.isEmpty() ? full.time() : segments.getLast().time();
        }

        /// Checks that the consecutive segments reach the end of the backup.
        ///
        /// @throws BackupException if the backup continues after a gap
        void checkNoGap() throws BackupException {
            long end = end();
            LogSegmentName beyond = segmentIterator.firstAfterGap();
            FullBackupName nextFull = backupCatalog.fullBackups().keySet().stream()
                    .filter(each -> each.index() > end)
                    .findFirst()
                    .orElse(null);
            if (beyond == null && nextFull == null) {
                return;
            }
            long to = Math.min(
                    beyond == null ? Long.MAX_VALUE : beyond.firstIndex() - 1,
                    nextFull == null ? Long.MAX_VALUE : nextFull.index());
            throw new BackupException("entries " + (end + 1) + " to " + to
                    + " of the log are missing in the backup: they were lost or never archived. Possible restore"
                    + " points: up to --index "
                    + end + ", and "
                    + (nextFull == null
                            ? "none after them"
                            : "from revision " + nextFull.revision() + " (" + nextFull.time() + ") on"));
        }
    }
}
