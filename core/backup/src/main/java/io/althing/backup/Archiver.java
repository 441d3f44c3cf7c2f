package io.althing.backup;

import io.althing.backup.storage.BackupStorage;
import io.althing.node.CommittedLog;
import io.althing.node.metrics.ArchiveMetrics;
import io.althing.raft.log.LogEntry;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps a member's backup up to date. The leader writes; the other members read how far it is, so
/// that they keep the entries that they would need to archive as the next leader. Runs on threads
/// of its own: the member never waits for it, and failed operations are repeated.
public final class Archiver implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Archiver.class.getName());

    /// The maximum size of a segment; a segment with a single entry may be larger.
    private static final int SEGMENT_BYTES = 8 << 20;

    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long STOP_SECONDS = 5;

    private final CommittedLog log;
    private final Backup backup;
    private final BackupPolicy policy;
    private final ArchiveMetrics metrics;
    private final InstantSource clock;
    private final ScheduledExecutorService rounds;
    private final ExecutorService writer;
    private final FullBackupScheduler fullBackups;

    // The following fields are used on the thread of the rounds only.
    private @Nullable ArchivePosition archivePosition;
    private long ledTerm;
    private String lastSeen = "";
    private String lastError = "";
    private long lastErrorNanos;

    /// @param rounds a single thread
    /// @param writer a single thread, which writes full backups
    Archiver(
            CommittedLog log,
            BackupStorage backupStorage,
            BackupPolicy policy,
            ArchiveMetrics metrics,
            InstantSource clock,
            ScheduledExecutorService rounds,
            ExecutorService writer) {
        this.log = log;
        this.backup = new Backup(backupStorage, log.clusterId());
        this.policy = policy;
        this.metrics = metrics;
        this.clock = clock;
        this.rounds = rounds;
        this.writer = writer;
        this.fullBackups = new FullBackupScheduler(log, backup, policy, metrics, clock, writer);
    }

    /// @param backupStorage closed with this archiver
    /// @param clock labels backups, and determines when a full backup is due and when it expires
    /// @param name of the member, for thread names
    public static Archiver start(
            CommittedLog log,
            BackupStorage backupStorage,
            BackupPolicy policy,
            ArchiveMetrics metrics,
            InstantSource clock,
            String name) {
        Archiver archiver = new Archiver(
                log,
                backupStorage,
                policy,
                metrics,
                clock,
                Executors.newSingleThreadScheduledExecutor(thread("backup-" + name)),
                Executors.newSingleThreadExecutor(thread("backup-full-" + name)));
        metrics.isOn = true;
        archiver.rounds.scheduleWithFixedDelay(
                archiver::runOnce, 0, policy.interval().toMillis(), TimeUnit.MILLISECONDS);
        return archiver;
    }

    private static ThreadFactory thread(String name) {
        return Thread.ofPlatform().name(name).daemon(true).factory();
    }

    void runOnce() {
        boolean isHealthy = checkFullBackup();
        try {
            CommittedLog.LogStatus logStatus = log.status();
            boolean isLeading = logStatus.ledTerm() != 0;
            if (isLeading) {
                archiveAsLeader(logStatus);
                isHealthy &= !fullBackups.isMissing();
            } else {
                archivePosition = null;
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
            // Errors too: an exception thrown here would silently end all further rounds. The last
            // write may have arrived or not, so the position is determined again.
            archivePosition = null;
            failed(e);
        }
    }

    /// The log is archived even if the full backup fails, as the next one may succeed in time.
    private boolean checkFullBackup() {
        try {
            fullBackups.check();
            return true;
        } catch (IOException e) {
            failed(e);
            return false;
        }
    }

    /// A member that does not lead keeps the journal entries that are not archived yet.
    private void readArchivedIndex(CommittedLog.LogStatus logStatus) throws IOException {
        List<String> names = backup.segmentsAfter(lastSeen);
        long end = metrics.archivedIndex;
        for (String each : names) {
            LogSegmentName name = ObjectNames.segment(each);
            end = name == null ? end : Math.max(end, name.lastIndex());
            lastSeen = each;
        }
        if (end > 0 && end <= logStatus.applied().index()) {
            archivedUpTo(end);
        }
    }

    private void archiveAsLeader(CommittedLog.LogStatus logStatus)
            throws IOException, InterruptedException, ExecutionException {
        if (archivePosition == null || ledTerm != logStatus.ledTerm()) {
            BackupCatalog backupCatalog = backup.catalog();
            archivePosition = ArchivePosition.find(
                    backup, backupCatalog, log, logStatus.applied().index());
            ledTerm = logStatus.ledTerm();
            fullBackups.initialize(backupCatalog);
            LOG.log(
                    System.Logger.Level.INFO,
                    "event=backup_leading to={0} from={1}",
                    backup.storage(),
                    archivePosition == null ? "a full backup" : "entry " + archivePosition.index());
        }
        // Sampled before the time is: all of it was applied by then.
        Instant time = clock.instant();
        if (archivePosition != null) {
            archivePosition = archive(archivePosition, logStatus, time);
        }
        ArchivePosition started = fullBackups.beginIfDue(archivePosition == null, logStatus.ledTerm());
        if (archivePosition == null && started != null) {
            archivePosition = started;
            archivedUpTo(started.index());
        }
    }

    /// Returns null if the log was compacted beyond the end of the backup, because the storage was
    /// down for too long.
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
            backup.write(name.text(), content);
            metrics.segments.increment();
            metrics.bytes.add(content.length);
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
        if (!lastError.isEmpty()) {
            LOG.log(System.Logger.Level.INFO, "event=backup_recovered to={0}", backup.storage());
            lastError = "";
        }
    }

    @Override
    public void close() {
        fullBackups.stop();
        rounds.shutdownNow();
        writer.shutdownNow();
        try {
            rounds.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
            writer.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        backup.storage().close();
    }
}
