package io.althing.backup;

import io.althing.backup.storage.BackupStorage;
import io.althing.node.CommittedLog;
import io.althing.node.encryption.FileCipher;
import io.althing.node.metrics.ArchiveMetrics;
import io.althing.raft.log.LogEntry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps the backup of the cluster up to date. It runs on every member, but only the leader writes.
/// The other members read how far the backup reaches, and keep the later log entries in case they
/// become leader.
///
/// The work is done in periodic *rounds* on threads of its own, so the member never waits for it. A
/// failed operation is retried in the next round.
///
/// A successful upload does not prove that the earlier objects still exist: a lost mount leaves an
/// empty directory that accepts writes. So the leader also *audits* the backup. It lists the
/// objects that a restore of the latest state needs, and replaces the missing ones.
public final class Archiver implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Archiver.class.getName());

    /// The maximum size of a segment; a segment with a single entry may be larger.
    private static final int SEGMENT_BYTES = 8 << 20;

    private static final Duration AUDIT_PERIOD = Duration.ofSeconds(20);

    /// How long the leader may need for an upload, besides the time until its next round.
    private static final Duration UPLOAD_TIME = Duration.ofSeconds(5);

    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long STOP_SECONDS = 5;

    private final CommittedLog log;
    private final Backup backup;
    private final BackupPolicy policy;
    private final ArchiveMetrics metrics;
    private final InstantSource clock;
    private final List<ExecutorService> threads = new ArrayList<>();
    private final FullBackupScheduler fullBackups;

    // The following fields are used only on the thread that runs the rounds.
    private @Nullable ArchivePosition archivePosition;
    private long ledTerm;
    private Instant auditTime = Instant.EPOCH;

    /// The last segment that an audit need not list, because a full backup contains its entries.
    private @Nullable LogSegmentName superseded;

    private String lastSeen = "";
    private long listedIndex;

    /// At a follower: an applied entry that it waits to see in the backup, the term of the leader
    /// that it waits for, and since when.
    private long awaitedIndex;

    private long awaitedTerm;

    private Instant awaitedSince = Instant.EPOCH;
    private String lastError = "";
    private long lastErrorNanos;

    /// Creates an archiver without threads. The caller runs its rounds with [#runOnce].
    ///
    /// @param writer writes the full backups, one at a time
    public Archiver(
            CommittedLog log,
            BackupStorage backupStorage,
            FileCipher cipher,
            BackupPolicy policy,
            ArchiveMetrics metrics,
            InstantSource clock,
            Executor writer) {
        this.log = log;
        this.backup = new Backup(backupStorage, log.clusterId(), cipher);
        this.policy = policy;
        this.metrics = metrics;
        this.clock = clock;
        this.fullBackups = new FullBackupScheduler(log, backup, policy, metrics, clock, writer);
    }

    /// Creates an archiver and starts its periodic rounds.
    ///
    /// @param backupStorage is closed when the archiver is closed
    /// @param clock provides the timestamps of backups, and decides when a full backup is due or
    ///     expired
    /// @param name the member's name, which is used in thread names
    @SuppressWarnings("FutureReturnValueIgnored") // runOnce handles its own failures.
    public static Archiver start(
            CommittedLog log,
            BackupStorage backupStorage,
            FileCipher cipher,
            BackupPolicy policy,
            ArchiveMetrics metrics,
            InstantSource clock,
            String name) {
        ScheduledExecutorService rounds = Executors.newSingleThreadScheduledExecutor(thread("backup-" + name));
        ExecutorService writer = Executors.newSingleThreadExecutor(thread("backup-full-" + name));
        Archiver archiver = new Archiver(log, backupStorage, cipher, policy, metrics, clock, writer);
        archiver.threads.addAll(List.of(rounds, writer));
        metrics.isEncrypted = cipher.hasKeys();
        metrics.isOn = true;
        if (!cipher.hasKeys()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=backup_unencrypted to={0} note=\"a reader of the backup gets all data and password"
                            + " hashes; start the members with --secret-keys to encrypt it\"",
                    backupStorage);
        }
        rounds.scheduleWithFixedDelay(archiver::runOnce, 0, policy.interval().toMillis(), TimeUnit.MILLISECONDS);
        return archiver;
    }

    private static ThreadFactory thread(String name) {
        return Thread.ofPlatform().name(name).daemon(true).factory();
    }

    /// Does one round. Call it from one thread at a time.
    public void runOnce() {
        boolean isHealthy = checkFullBackup();
        try {
            CommittedLog.LogStatus logStatus = log.status();
            boolean isLeading = logStatus.ledTerm() != 0;
            if (isLeading) {
                metrics.isUnseen = false;
                archiveAsLeader(logStatus);
                isHealthy &= !fullBackups.isMissing();
            } else {
                archivePosition = null;
                // A follower does not audit the backup, so it cannot tell what can be restored.
                metrics.lastSuccessMillis = 0;
                readArchivedIndex(logStatus);
            }
            if (isHealthy && isLeading) {
                metrics.lastSuccessMillis = clock.millis();
            }
            if (isHealthy) {
                recovered();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | ExecutionException | RuntimeException | Error e) {
            // Catch errors too, because anything thrown from here would silently cancel all later rounds. The last
            // write may or may not have reached the storage, so the position must be found again.
            archivePosition = null;
            failed(e);
        }
    }

    /// Returns false if the last full backup has failed. The failure is only logged, so that
    /// archiving of the log continues: the next full backup may still succeed in time.
    private boolean checkFullBackup() {
        try {
            if (fullBackups.check()) {
                // Audit at once, because the first parts may have been lost while the later ones were written.
                auditTime = Instant.EPOCH;
            }
            return true;
        } catch (IOException e) {
            failed(e);
            return false;
        }
    }

    /// On a follower, finds out how far the log is archived. The member keeps all later entries in
    /// its journal.
    private void readArchivedIndex(CommittedLog.LogStatus logStatus) throws IOException {
        long appliedIndex = logStatus.applied().index();
        long end = Math.max(metrics.archivedIndex, listSegments());
        if (end > 0) {
            // If the backup is ahead, a later leader needs the entry at its end to compare the two.
            archivedUpTo(Math.min(end, appliedIndex));
        }
        checkSeen(appliedIndex, logStatus.applied().term());
    }

    /// Lists the new segments, and returns the index of the last entry that any listing has shown.
    private long listSegments() throws IOException {
        for (String each : backup.segmentsAfter(lastSeen)) {
            if (ObjectNames.segment(each) instanceof LogSegmentName name) {
                listedIndex = Math.max(listedIndex, name.lastIndex());
            }
            lastSeen = each;
        }
        return listedIndex;
    }

    /// Finds out whether the leader's uploads arrive in this member's storage. They do not if each
    /// member has a private folder of the same name.
    private void checkSeen(long appliedIndex, long term) throws IOException {
        if (term != awaitedTerm && !metrics.isUnseen) {
            // In a rolling restart, several leaders in a row can stop before their next upload.
            awaitedTerm = term;
            awaitedSince = clock.instant();
        }
        Duration waited = Duration.between(awaitedSince, clock.instant()).abs();
        boolean isOverdue = waited.compareTo(policy.interval().multipliedBy(2).plus(UPLOAD_TIME)) > 0;
        boolean isSeen = listedIndex >= awaitedIndex
                || (isOverdue
                        && backup.namesIn(FullBackupName.FOLDER).stream()
                                .anyMatch(each -> ObjectNames.full(each) instanceof FullBackupName full
                                        && full.index() >= awaitedIndex));
        metrics.isUnseen = isOverdue && !isSeen;
        if (isSeen) {
            awaitedIndex = appliedIndex;
            awaitedSince = clock.instant();
        }
    }

    private void archiveAsLeader(CommittedLog.LogStatus logStatus)
            throws IOException, InterruptedException, ExecutionException {
        if (archivePosition != null && listSegments() > archivePosition.index()) {
            // Another process has written further, or this machine was put back to an earlier state with its memory.
            archivePosition = null;
        }
        if (archivePosition != null && ledTerm == logStatus.ledTerm() && isAuditDue() && !audit(archivePosition)) {
            archivePosition = null;
            failed(new BackupException("objects of the backup in " + backup.storage() + " are lost or unreadable,"
                    + " and are written again; check that the storage is mounted, and that nothing else deletes its"
                    + " objects"));
        }
        if (archivePosition == null || ledTerm != logStatus.ledTerm()) {
            lastSeen = "";
            listedIndex = 0;
            BackupCatalog backupCatalog = backup.catalog();
            RestorableEnd end = RestorableEnd.find(backup, backupCatalog);
            archivePosition = ArchivePosition.find(
                    backup, backupCatalog, log, logStatus.applied().index());
            ledTerm = logStatus.ledTerm();
            superseded = null;
            fullBackups.initialize(backupCatalog, end);
            metrics.lastSuccessMillis = end == null ? 0 : end.time().toEpochMilli();
            LOG.log(
                    System.Logger.Level.INFO,
                    "event=backup_leading to={0} from={1}",
                    backup.storage(),
                    archivePosition == null ? "a full backup" : "entry " + archivePosition.index());
        }
        // Read the time after the log status, so that all entries in the status were applied by this time.
        Instant time = clock.instant();
        if (archivePosition != null) {
            archivePosition = archive(archivePosition, logStatus, time);
        }
        ArchivePosition started = fullBackups.beginIfDue(archivePosition == null, ledTerm, copied -> {
            if (archivePosition != null) {
                archivePosition =
                        archive(archivePosition, new CommittedLog.LogStatus(ledTerm, copied), clock.instant());
            }
        });
        if (archivePosition == null && started != null) {
            archivePosition = started;
            archivedUpTo(started.index());
        }
    }

    /// While a full backup is missing, it is already known that the latest state cannot be
    /// restored.
    private boolean isAuditDue() {
        return !fullBackups.isMissing()
                && Duration.between(auditTime, clock.instant()).abs().compareTo(AUDIT_PERIOD) >= 0;
    }

    /// Returns whether the storage still has all objects that a restore up to `archived` needs.
    private boolean audit(ArchivePosition archived) throws IOException {
        BackupCatalog backupCatalog = backup.catalogAfter(superseded);
        RestorableEnd end = RestorableEnd.find(backup, backupCatalog);
        auditTime = clock.instant();
        if (end == null || !end.full().equals(backupCatalog.lastFullBackup()) || end.index() < archived.index()) {
            return false;
        }
        for (LogSegmentName each : backupCatalog.segments().keySet()) {
            if (each.lastIndex() > end.full().index()) {
                break;
            }
            superseded = each;
        }
        return true;
    }

    /// Uploads all applied entries after `from` as segments, and returns the new end of the backup.
    /// Returns null if the needed entries are already compacted, for example because the storage
    /// was down for too long.
    private @Nullable ArchivePosition archive(ArchivePosition from, CommittedLog.LogStatus logStatus, Instant time)
            throws IOException {
        long toIndex = logStatus.applied().index();
        ArchivePosition end = from;
        while (end.index() < toIndex) {
            List<LogEntry> entries = log.read(end.index() + 1, toIndex, SEGMENT_BYTES);
            if (entries.isEmpty()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=backup_gap after={0} note=\"the log was compacted before it was archived; a new"
                                + " full backup follows\"",
                        Long.toString(end.index()));
                return null;
            }
            ArchivePosition begin = end;
            for (LogEntry logEntry : entries) {
                end = end.with(logEntry);
            }
            boolean isLast = end.index() == toIndex;
            LogSegmentName name = new LogSegmentName(
                    begin.index() + 1,
                    end.index(),
                    logStatus.ledTerm(),
                    isLast ? logStatus.applied().revision() : 0,
                    time);
            byte[] content = new LogSegment(
                            backup.clusterId(),
                            name,
                            begin.term(),
                            isLast ? logStatus.applied().stateHash() : 0,
                            begin.link(),
                            entries)
                    .encode();
            metrics.bytes.add(backup.write(name.text(), content).length);
            metrics.segments.increment();
            archivedUpTo(end.index());
        }
        archivedUpTo(end.index());
        return end;
    }

    private void archivedUpTo(long index) {
        metrics.archivedIndex = index;
        log.archived(index);
    }

    private void failed(Throwable e) {
        metrics.failures.increment();
        metrics.isFailing = true;
        metrics.isStopped |= e instanceof BackupException failure && failure.isOtherHistory();
        String error = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
        boolean isNew = !error.equals(lastError) || System.nanoTime() - lastErrorNanos >= REPEAT_NANOS;
        if (isNew) {
            lastError = error;
            lastErrorNanos = System.nanoTime();
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=backup_failed why=\"{0}\" note=\"the member keeps serving requests; next attempt within"
                            + " {1}\"",
                    error,
                    policy.interval());
        }
    }

    private void recovered() {
        metrics.isFailing = false;
        metrics.isStopped = false;
        if (!lastError.isEmpty()) {
            LOG.log(System.Logger.Level.INFO, "event=backup_recovered to={0}", backup.storage());
            lastError = "";
        }
    }

    @Override
    public void close() {
        fullBackups.stop();
        threads.forEach(ExecutorService::shutdownNow);
        try {
            for (ExecutorService each : threads) {
                each.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        backup.storage().close();
    }
}
