package io.althing.backup;

import io.althing.node.CommittedLog;
import io.althing.node.metrics.ArchiveMetrics;
import io.althing.store.cluster.AppliedPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Starts a full backup when one is due, at most one at a time, and deletes expired objects
/// afterwards. Its methods are called from the periodic rounds of the [Archiver]. The full backup
/// itself is written on another thread, so that archiving of the log continues.
final class FullBackupScheduler {
    private static final System.Logger LOG = System.getLogger(FullBackupScheduler.class.getName());
    private static final long COPY_SECONDS_MAX = 60;
    private static final Duration RETRY_MIN = Duration.ofSeconds(10);
    private static final Duration RETRY_MAX = Duration.ofMinutes(10);

    private final CommittedLog log;
    private final Backup backup;
    private final BackupPolicy policy;
    private final ArchiveMetrics metrics;
    private final InstantSource clock;
    private final Executor writer;
    private volatile boolean isStopped;

    private @Nullable CompletableFuture<FullBackupName> running;
    private @Nullable Instant lastTime;
    private boolean isMissing;

    /// The master key of the newest full backup, finished or not; empty if it is not encrypted.
    private String lastKey = "";

    private Duration pause = Duration.ZERO;
    private Instant failedTime = Instant.EPOCH;

    FullBackupScheduler(
            CommittedLog log,
            Backup backup,
            BackupPolicy policy,
            ArchiveMetrics metrics,
            InstantSource clock,
            Executor writer) {
        this.log = log;
        this.backup = backup;
        this.policy = policy;
        this.metrics = metrics;
        this.clock = clock;
        this.writer = writer;
    }

    /// Initializes the schedule from the existing backup, when this member becomes leader, and
    /// after a failure.
    ///
    /// @param end the newest state that the backup can restore; null if there is none
    void initialize(BackupCatalog backupCatalog, @Nullable RestorableEnd end) throws IOException {
        if (running == null) {
            lastKey = end == null ? "" : backup.masterKeyOf(end.full());
        }
        lastTime = end == null ? null : end.full().time();
        isMissing = end == null || !end.isEndOf(backupCatalog);
        metrics.lastFullBackupMillis = lastTime == null ? 0 : lastTime.toEpochMilli();
    }

    /// Returns whether a full backup is overdue: the last attempt has failed, or the newest log
    /// entries cannot be restored without a new one.
    boolean isMissing() {
        return isMissing;
    }

    /// Uploads the log up to the entry at which the store was copied.
    interface LogUpload {
        void upTo(AppliedPosition copied) throws IOException;
    }

    /// Starts a full backup if one is due, or if archiving cannot continue without one.
    ///
    /// @param isGap whether archiving has no position to continue from
    /// @param logUpload runs first. A full backup that is ahead of the log would look like a gap to
    ///     a standby, which would then stop
    /// @return the log position of the new full backup, after which archiving can continue; null if
    ///     none was started
    @Nullable
    ArchivePosition beginIfDue(boolean isGap, long ledTerm, LogUpload logUpload)
            throws IOException, InterruptedException, ExecutionException {
        isMissing |= isGap;
        String masterKey = backup.cipher().currentKey();
        // After a rotation, a new full backup makes the latest state independent of the old master key.
        if (running != null || !isDue(!masterKey.equals(lastKey))) {
            return null;
        }
        CommittedLog.StoreCopy storeCopy = copyStore();
        LogFingerprint fingerprint;
        try {
            fingerprint = LogFingerprint.endingAt(log, storeCopy.applied().index());
            logUpload.upTo(storeCopy.applied());
        } catch (IOException | RuntimeException e) {
            storeCopy.checkpoint().close();
            throw e;
        }
        lastKey = masterKey;
        // Read the time after the copy of the store was made, so that all entries in the copy were applied by this
        // time.
        FullBackupName name = new FullBackupName(
                storeCopy.applied().index(), ledTerm, storeCopy.applied().revision(), clock.instant());
        running = CompletableFuture.supplyAsync(() -> write(name, storeCopy, fingerprint), writer);
        return ArchivePosition.after(
                backup.clusterId(),
                storeCopy.applied().index(),
                storeCopy.applied().term());
    }

    private boolean isDue(boolean isKeyNew) {
        boolean isWanted = isMissing || isKeyNew || lastTime == null || hasPassed(policy.fullInterval(), lastTime);
        return isWanted && hasPassed(pause, failedTime);
    }

    /// Returns whether the clock is at least `duration` away from `since`, in either direction.
    /// Otherwise a clock that was set back could delay a backup indefinitely.
    private boolean hasPassed(Duration duration, Instant since) {
        return Duration.between(since, clock.instant()).abs().compareTo(duration) >= 0;
    }

    private CommittedLog.StoreCopy copyStore() throws IOException, InterruptedException, ExecutionException {
        CompletableFuture<CommittedLog.StoreCopy> pending = log.copyStore();
        try {
            return pending.get(COPY_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            if (pending.cancel(false)) {
                throw new IOException("the store was not copied within " + COPY_SECONDS_MAX + " s", e);
            }
            return pending.get();
        }
    }

    private FullBackupName write(
            FullBackupName name, CommittedLog.StoreCopy storeCopy, @Nullable LogFingerprint fingerprint) {
        try {
            FullBackup.write(backup, name, storeCopy, fingerprint, () -> isStopped, metrics.bytes::add);
        } catch (IOException e) {
            throw new UncheckedIOException(String.valueOf(e.getMessage()), e);
        } finally {
            storeCopy.checkpoint().close();
        }
        try {
            deleteExpired(name);
        } catch (IOException e) {
            // Expired objects that remain are deleted after the next full backup.
            metrics.failures.increment();
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=backup_forget_failed why=\"{0}\" note=\"expired objects were not deleted; this is"
                            + " retried after the next full backup\"",
                    e.getMessage());
        }
        return name;
    }

    /// Processes the result of the running full backup, if it has finished.
    ///
    /// @return whether a full backup has finished since the last call
    /// @throws IOException if the full backup has failed. It is retried after a growing pause
    boolean check() throws IOException {
        CompletableFuture<FullBackupName> finished = running;
        if (finished == null || !finished.isDone()) {
            return false;
        }
        running = null;
        FullBackupName name;
        try {
            name = finished.join();
        } catch (CancellationException | CompletionException e) {
            isMissing = true;
            failedTime = clock.instant();
            Duration longer = pause.multipliedBy(2);
            pause = longer.compareTo(RETRY_MIN) < 0 ? RETRY_MIN : longer.compareTo(RETRY_MAX) > 0 ? RETRY_MAX : longer;
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IOException("full backup: " + cause.getMessage(), cause);
        }
        pause = Duration.ZERO;
        isMissing = false;
        lastTime = name.time();
        metrics.lastFullBackupMillis = name.time().toEpochMilli();
        metrics.fullBackups.increment();
        LOG.log(System.Logger.Level.INFO, "event=backup_full name={0}", backup.describe(name.text()));
        return true;
    }

    private void deleteExpired(FullBackupName written) throws IOException {
        BackupCatalog catalog = backup.catalog();
        // The storage may have been exchanged during the upload. Its objects are then not replaced by the new ones.
        boolean isReplaced = RestorableEnd.find(backup, catalog) instanceof RestorableEnd end
                && end.full().equals(written);
        if (log.isClockJumpHeld() || !isReplaced) {
            return;
        }
        Instant proven = log.timestampAgo(policy.retention()).plus(policy.retention());
        Instant now = Collections.min(List.of(clock.instant(), proven));
        List<String> expired =
                BackupRetention.expiredObjects(catalog, now, policy.retention(), HistoryNotes.keptIndexes(backup));
        for (String name : expired) {
            backup.delete(name);
        }
        if (!expired.isEmpty()) {
            LOG.log(System.Logger.Level.INFO, "event=backup_forgot objects={0}", expired.size());
        }
    }

    /// Cancels a running backup at its next part.
    void stop() {
        isStopped = true;
    }
}
