package io.althing.backup;

import io.althing.node.CommittedLog;
import io.althing.node.encryption.DecryptionException.Reason;
import io.althing.node.standby.SourceHistory;
import io.althing.raft.log.LogEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The position of the last log entry in a backup, after which archiving continues.
///
/// @param term the term of the entry at `index`
/// @param link the value of the [HashChain] after that entry
record ArchivePosition(long index, long term, byte[] link) {
    private static final System.Logger LOG = System.getLogger(ArchivePosition.class.getName());
    private static final Duration CLOCK_ERROR = Duration.ofMillis(100);
    private static final int COMPARED_BYTES = 8 << 20;

    static ArchivePosition after(long clusterId, long index, long term) {
        return new ArchivePosition(index, term, HashChain.firstLink(clusterId, index, term));
    }

    ArchivePosition with(LogEntry logEntry) {
        return new ArchivePosition(logEntry.index(), logEntry.term(), HashChain.nextLink(link, logEntry));
    }

    /// Finds the position at which a new leader continues the backup. Everything in the backup was
    /// committed, so the leader must have applied it too.
    ///
    /// @return null if a new full backup is needed, because there is none yet, because it is not
    ///     encrypted yet, because its master key was given up, or because the leader's log is
    ///     compacted beyond the end of the backup
    /// @throws BackupException if the backup belongs to a different history of the cluster, has
    ///     another format, or needs a master key that this member lacks
    static @Nullable ArchivePosition find(
            Backup backup, BackupCatalog backupCatalog, CommittedLog log, long appliedIndex) throws IOException {
        long end = backupCatalog.endIndex();
        if (end == 0) {
            return null;
        }
        FullBackupName full = backupCatalog.lastFullBackup();
        boolean isTrusted = full == null || check(backup, full);
        if (end > appliedIndex) {
            // A replaced leader sees this too, so leave no note. Keep the log for a comparison at that entry.
            log.archived(appliedIndex);
            throw BackupException.otherHistory(backup, "ends at entry " + end + ", this cluster at " + appliedIndex);
        }
        if (!isTrusted) {
            keepEnd(backup, end);
            return null;
        }
        // Prefer the last segment even if a full backup is newer, so that the entries between the two get archived
        // too.
        LogSegmentName last = backupCatalog.lastSegment();
        ArchivePosition archivePosition = null;
        try {
            archivePosition = last == null ? null : after(backup, last, log);
        } catch (BackupException e) {
            // A segment from before the last full backup may need a master key that has been retired since.
            boolean isRetired = e.is(Reason.KEY_UNUSABLE) && full != null && full.index() == end;
            if (!isRetired && !e.is(Reason.UNENCRYPTED)) {
                throw e;
            }
        }
        if (full != null && (archivePosition == null || archivePosition.index < full.index())) {
            // A full backup after the last segment must be compared too.
            ArchivePosition afterFull = after(backup, backupCatalog, full, log);
            archivePosition = archivePosition == null ? afterFull : archivePosition;
        }
        if (archivePosition == null && full != null) {
            keepEnd(backup, end);
        }
        return archivePosition;
    }

    private static void keepEnd(Backup backup, long end) throws IOException {
        HistoryNotes.keepEnd(backup, end);
        LOG.log(
                System.Logger.Level.WARNING,
                "event=backup_end_kept index={0} note=\"the leader cannot check whether the cluster continues"
                        + " the backup after this entry; that state does not expire\"",
                Long.toString(end));
    }

    /// Returns false if the full backup is from before the cluster had a master key, or if its
    /// key was given up. An operator gives up a lost key by adding any bytes under its name, and a
    /// newer key.
    ///
    /// @throws BackupException if the backup was written in another format, or with a master key
    ///     that this member lacks. Such a backup must not be continued, because retention would
    ///     then delete its objects, and no member could read all the others
    private static boolean check(Backup backup, FullBackupName full) throws IOException {
        try {
            backup.read(full);
            return true;
        } catch (BackupException e) {
            if (e.isOtherFormat()) {
                throw e;
            }
            if (e.is(Reason.KEY_UNUSABLE)) {
                if (backup.cipher().isRetired(backup.masterKeyOf(full))) {
                    return false;
                }
                throw new BackupException("this member adds nothing to the backup, because " + e.getMessage()
                        + "; if that key is lost, move the existing backup away");
            }
            // Ignore other errors: a damaged manifest must not prevent new backups.
            return !e.is(Reason.UNENCRYPTED);
        }
    }

    private static @Nullable ArchivePosition after(Backup backup, LogSegmentName name, CommittedLog log)
            throws IOException {
        List<LogEntry> own = log.read(name.lastIndex(), name.lastIndex(), 1);
        if (own.isEmpty()) {
            return null;
        }
        LogSegment logSegment = backup.read(name);
        compare(backup, logSegment, log, own.getFirst());
        return new ArchivePosition(name.lastIndex(), own.getFirst().term(), logSegment.after());
    }

    private static @Nullable ArchivePosition after(
            Backup backup, BackupCatalog backupCatalog, FullBackupName name, CommittedLog log) throws IOException {
        List<LogEntry> own = log.read(name.index(), name.index(), 1);
        if (own.isEmpty()) {
            return null;
        }
        if (backup.read(name).entryTerm() != own.getFirst().term()) {
            throw otherEntry(backup, name.index());
        }
        // Terms repeat after a cluster has gone back. Without a fingerprint, only the time can tell: the cluster's
        // entry is then later than the backup, unless a clock is wrong.
        boolean isContinued = backupCatalog.hasFingerprint(name)
                ? compareFingerprint(backup, name, log)
                : SourceHistory.markOf(own).timeMillis()
                        <= name.time().plus(CLOCK_ERROR).toEpochMilli();
        return isContinued
                ? after(backup.clusterId(), name.index(), own.getFirst().term())
                : null;
    }

    /// Checks that a full backup ends with the entries of this member's log. Returns false if the
    /// fingerprint is damaged, or if the log no longer has those entries.
    private static boolean compareFingerprint(Backup backup, FullBackupName name, CommittedLog log) throws IOException {
        LogFingerprint stored;
        try {
            stored = backup.readFingerprint(name);
        } catch (BackupException _) {
            return false;
        }
        LogFingerprint own = LogFingerprint.of(log, stored.firstIndex(), name.index());
        if (own != null && !own.isSameAs(stored)) {
            throw otherEntry(backup, name.index());
        }
        return own != null;
    }

    /// Checks that the backup's last segment matches this member's log, as far as the log still has
    /// its entries. One entry would not be enough, because the first entry of a term looks the same
    /// in every history.
    private static void compare(Backup backup, LogSegment logSegment, CommittedLog log, LogEntry end)
            throws IOException {
        List<LogEntry> archived = logSegment.entries();
        List<LogEntry> own = log.read(logSegment.name().firstIndex(), end.index(), COMPARED_BYTES);
        for (int i = 0; i < own.size(); i++) {
            if (!own.get(i).equals(archived.get(i))) {
                throw otherEntry(backup, own.get(i).index());
            }
        }
        if (!archived.getLast().equals(end)) {
            throw otherEntry(backup, end.index());
        }
    }

    private static BackupException otherEntry(Backup backup, long index) throws IOException {
        HistoryNotes.markOtherHistory(backup);
        return BackupException.otherHistory(backup, "has another entry " + index);
    }
}
