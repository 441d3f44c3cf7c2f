package io.althing.backup;

import io.althing.backup.storage.ReadAhead;
import io.althing.node.recovery.LogReplay;
import io.althing.raft.log.LogEntry;
import io.althing.store.Store;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.engine.EngineDirectory;
import io.althing.store.module.StateMachineModules;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A store that is restored from a backup. It loads a full backup, and applies the later log
/// entries up to the restore point, in the same way as a member. It verifies the hash of each
/// object, the hash chain of the log, and the state hash wherever a segment records one.
public final class RestoredStore implements AutoCloseable {
    private final Backup backup;
    private final RestorePlan plan;
    private final LogReplay logReplay;
    private long position;
    private long term;
    private byte @Nullable [] link;
    private boolean isReached;

    private RestoredStore(Backup backup, RestorePlan plan, LogReplay logReplay) {
        this.backup = backup;
        this.plan = plan;
        this.logReplay = logReplay;
        this.position = logReplay.store().applied().index();
        this.term = logReplay.store().applied().term();
    }

    /// Restores a store according to a plan. The caller must close the result.
    ///
    /// @param directory must be empty. After a failure, its content is unusable
    /// @param modules the state machine modules that the requests in the log may address
    /// @throws BackupException if anything in the backup is damaged or inconsistent
    public static RestoredStore of(
            Backup backup, RestorePlan plan, EngineDirectory directory, StateMachineModules modules)
            throws IOException {
        BackupManifest backupManifest = backup.read(plan.fullBackup());
        FullBackup.read(backup, backupManifest, directory);
        LogReplay logReplay = new LogReplay(directory.open(), modules);
        boolean isDone = false;
        List<LogSegmentName> names = plan.segments();
        try (ReadAhead<LogSegment> logSegments =
                new ReadAhead<>(names.size(), number -> backup.read(names.get(number)))) {
            RestoredStore restoredStore = new RestoredStore(backup, plan, logReplay);
            restoredStore.checkCopy(backupManifest);
            for (int i = 0; i < names.size(); i++) {
                restoredStore.replay(logSegments.next());
            }
            logReplay.publish();
            isDone = true;
            return restoredStore;
        } catch (IllegalArgumentException e) {
            throw new BackupException(
                    backup.storage() + " has an entry that this version cannot read: " + e.getMessage());
        } finally {
            if (!isDone) {
                logReplay.close();
            }
        }
    }

    private void checkCopy(BackupManifest backupManifest) throws BackupException {
        AppliedPosition applied = logReplay.store().applied();
        FullBackupName name = plan.fullBackup();
        boolean isSame = applied.index() == name.index()
                && applied.term() == backupManifest.entryTerm()
                && applied.revision() == name.revision()
                && applied.stateHash() == backupManifest.stateHash();
        if (!isSame) {
            throw new BackupException(backup.describe(name.text())
                    + " does not match its manifest: it contains the store at " + applied.term() + "/" + applied.index()
                    + " with state " + Long.toHexString(applied.stateHash()));
        }
    }

    private void replay(LogSegment logSegment) throws BackupException {
        String what = backup.describe(logSegment.name().text());
        byte[] reached = logSegment.before();
        if (logSegment.name().firstIndex() == position + 1) {
            check(what, logSegment, logSegment.beforeTerm(), reached);
        }
        for (LogEntry logEntry : logSegment.entries()) {
            reached = HashChain.nextLink(reached, logEntry);
            if (logEntry.index() == position) {
                check(what, logSegment, logEntry.term(), reached);
            }
            if (logEntry.index() <= position || isReached) {
                continue;
            }
            replay(what, logEntry, logSegment.name().revision());
        }
        link = reached;
        if (!isReached && logSegment.name().revision() > 0) {
            checkState(what, logSegment);
        }
    }

    /// Checks that a segment continues the log that has been restored so far, by its term and by
    /// the hash chain. Logs with the same term at an index have the same entries up to that index
    /// (Raft §5.3).
    private void check(String what, LogSegment logSegment, long termAtPosition, byte[] reached) throws BackupException {
        boolean isChained = link == null || logSegment.startsChain() || Arrays.equals(link, reached);
        if (termAtPosition != term || !isChained) {
            throw new BackupException(what + " does not continue the log before it: it belongs to another history; move"
                    + " it away if another segment has the same entries, or choose a restore point before it");
        }
    }

    private void replay(String what, LogEntry logEntry, long revisionAfter) throws BackupException {
        if (logEntry.term() < term) {
            throw new BackupException(what + " is inconsistent: terms decrease at entry " + logEntry.index());
        }
        switch (plan.restorePoint()) {
            case RestorePoint.Revision(var wanted)
            when revisionAfter == 0 || revisionAfter >= wanted -> isReached = logReplay.applyUpTo(logEntry, wanted);
            case RestorePoint.Index(var last) -> {
                logReplay.apply(logEntry);
                isReached = logEntry.index() == last;
            }
            case RestorePoint.Latest _, RestorePoint.At _, RestorePoint.Revision _ -> logReplay.apply(logEntry);
        }
        position = logEntry.index();
        term = logEntry.term();
    }

    private void checkState(String what, LogSegment logSegment) throws BackupException {
        logReplay.publish();
        AppliedPosition applied = logReplay.store().applied();
        if (applied.revision() != logSegment.name().revision() || applied.stateHash() != logSegment.stateHash()) {
            throw new BackupException(what + " leads to revision " + applied.revision() + ", state "
                    + Long.toHexString(applied.stateHash()) + ", where the member that archived it had revision "
                    + logSegment.name().revision() + ", state " + Long.toHexString(logSegment.stateHash())
                    + "; choose a restore point before it, or restore with the version that wrote the backup");
        }
    }

    public Store store() {
        return logReplay.store();
    }

    /// Returns a time by which the original cluster had applied all restored entries.
    public Instant time() {
        return plan.time();
    }

    @Override
    public void close() {
        logReplay.close();
    }
}
