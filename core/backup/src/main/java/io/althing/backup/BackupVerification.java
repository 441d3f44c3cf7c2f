package io.althing.backup;

import io.althing.node.encryption.DecryptionException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads all objects of a backup and reports errors. Gaps in the log between two full backups are
/// reported separately.
public final class BackupVerification {
    private final Backup backup;
    private final BackupCatalog backupCatalog;
    private final List<String> faults = new ArrayList<>();
    private final List<String> gaps = new ArrayList<>();
    private final Set<String> reportedKeys = new HashSet<>();
    private long bytes;

    private BackupVerification(Backup backup, BackupCatalog backupCatalog) {
        this.backup = backup;
        this.backupCatalog = backupCatalog;
    }

    /// The result of verifying a backup.
    ///
    /// @param faults one line for each object that is damaged, inconsistent, or from another
    ///     cluster, and one if the latest state cannot be restored; empty if there is no fault
    /// @param gaps one line for each part of the history that cannot be restored
    /// @param bytes the number of bytes that were read
    public record Findings(List<String> faults, List<String> gaps, int fullBackups, int segments, long bytes) {}

    /// Verifies a backup. It continues after a fault, so that all faults are reported.
    public static Findings of(Backup backup) throws IOException {
        BackupCatalog backupCatalog = backup.catalog();
        BackupVerification backupVerification = new BackupVerification(backup, backupCatalog);
        backupCatalog.fullBackups().keySet().forEach(backupVerification::readFull);
        backupVerification.readLog();
        try {
            RestorePlan.to(new RestorePoint.Latest(), backupCatalog);
        } catch (BackupException e) {
            backupVerification.faults.add("the latest state cannot be restored: " + e.getMessage());
        }
        return new Findings(
                backupVerification.faults,
                backupVerification.gaps,
                backupCatalog.fullBackups().size(),
                backupCatalog.segments().size(),
                backupVerification.bytes);
    }

    private void readFull(FullBackupName name) {
        try {
            BackupManifest backupManifest = backup.read(name);
            for (int number = 0; number < backupManifest.parts().size(); number++) {
                bytes += backup.read(backupManifest, number).length;
            }
            if (backupCatalog.hasFingerprint(name)) {
                backup.readFingerprint(name);
            }
        } catch (IOException e) {
            report(e);
        }
    }

    /// Records a fault. Of all objects that need the same unusable master key, and of all
    /// unencrypted objects, it records only the first.
    private void report(IOException e) {
        if (!(e.getCause() instanceof DecryptionException cause)
                || cause.reason() == DecryptionException.Reason.DAMAGED
                || reportedKeys.add(cause.masterKey())) {
            faults.add(String.valueOf(e.getMessage()));
        }
    }

    private void readLog() {
        LogSegment before = null;
        for (LogSegmentName name : backupCatalog.segments().keySet()) {
            LogSegment logSegment = null;
            try {
                logSegment = backup.read(name);
                bytes += backupCatalog.segments().get(name);
                compare(before, logSegment);
            } catch (IOException e) {
                report(e);
            }
            boolean isFurthest = logSegment != null
                    && (before == null
                            || logSegment.name().lastIndex() >= before.name().lastIndex());
            before = isFurthest ? logSegment : before;
        }
    }

    /// Checks that a segment continues the one before it: both must have the same value of the hash
    /// chain where they meet. Missing entries between them are recorded as a gap.
    private void compare(@Nullable LogSegment before, LogSegment logSegment) throws BackupException {
        long first = logSegment.name().firstIndex();
        if (before == null) {
            return;
        }
        long end = before.name().lastIndex();
        if (first > end + 1) {
            gaps.add("entries " + (end + 1) + " to " + (first - 1) + " of the log are missing");
            return;
        }
        if (!logSegment.isOneLogWith(before)) {
            throw new BackupException(backup.describe(logSegment.name().text()) + " does not continue "
                    + before.name().text() + ": one of them belongs to another history");
        }
    }
}
