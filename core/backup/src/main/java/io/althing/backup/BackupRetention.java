package io.althing.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Determines the objects that a backup no longer needs.
final class BackupRetention {
    private BackupRetention() {}

    /// Returns the objects that can be deleted. Every restore point within the period `kept` stays
    /// possible, so the last full backup before that period is kept too.
    ///
    /// The period ends at `now` or at the newest full backup, whichever is earlier. So a clock that
    /// jumps ahead deletes nothing.
    ///
    /// @param kept zero to keep everything
    /// @param keptIndexes log indexes whose states stay restorable, however old they are
    /// @return the object names in the order in which to delete them. Manifests come first, so that
    ///     an interrupted deletion leaves no full backup that only looks complete
    static List<String> expiredObjects(
            BackupCatalog backupCatalog, Instant now, Duration kept, List<Long> keptIndexes) {
        List<String> expired = new ArrayList<>();
        FullBackupName newest = backupCatalog.lastFullBackup();
        if (kept.isZero() || newest == null) {
            return expired;
        }
        Instant horizon = (newest.time().isBefore(now) ? newest.time() : now).minus(kept);
        FullBackupName oldestNeeded = null;
        for (FullBackupName each : backupCatalog.fullBackups().keySet()) {
            oldestNeeded = each.time().isAfter(horizon) ? oldestNeeded : each;
        }
        if (oldestNeeded == null) {
            return expired;
        }
        long oldestNeededIndex = oldestNeeded.index();
        backupCatalog.fullBackups().keySet().stream()
                .filter(each -> each.index() < oldestNeededIndex)
                .forEach(each -> expired.add(each.manifest()));
        backupCatalog.parts().forEach((full, names) -> {
            if (full.index() < oldestNeededIndex) {
                expired.addAll(names);
            }
        });
        backupCatalog.segments().keySet().stream()
                .filter(each -> each.lastIndex() <= oldestNeededIndex)
                .forEach(each -> expired.add(each.text()));
        keptIndexes.forEach(index -> expired.removeAll(neededFor(backupCatalog, index)));
        return expired;
    }

    /// Returns the objects from which the state after an entry is restored.
    private static Set<String> neededFor(BackupCatalog backupCatalog, long index) {
        Set<String> needed = new HashSet<>();
        for (FullBackupName full : backupCatalog.fullBackups().descendingKeySet()) {
            if (full.index() <= index) {
                needed.add(full.manifest());
                needed.addAll(backupCatalog.parts().getOrDefault(full, List.of()));
                backupCatalog.segments().keySet().stream()
                        .filter(each -> each.lastIndex() > full.index() && each.firstIndex() <= index)
                        .forEach(each -> needed.add(each.text()));
                break;
            }
        }
        return needed;
    }
}
