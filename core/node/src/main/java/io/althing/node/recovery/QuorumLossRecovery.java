package io.althing.node.recovery;

import io.althing.journal.JournalException;
import io.althing.journal.JournalRecovery;
import io.althing.journal.JournalSalvage;
import io.althing.journal.disk.Disk;
import io.althing.node.ApplyStep;
import io.althing.node.CorruptDataException;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.store.Store;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.engine.EngineFailure;
import io.althing.store.engine.RocksDbDirectory;
import io.althing.store.module.StateMachineModules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Recovers the data of one member when no majority of its cluster can help. It applies every entry
/// in the journal, even those not known to be committed. These include all acknowledged entries
/// that reached this disk, and no other member is left to contradict them.
///
/// It works on a copy of the store, so the member's journal and store do not change. If they are
/// damaged, the result is the latest state that the intact parts give without a gap in the log.
public final class QuorumLossRecovery {
    private final MemberOptions options;
    private final Disk disk;
    private final StateMachineModules modules;
    private final RocksDbDirectory engines;

    /// Receives the recovered store, which is closed afterwards.
    public interface Result {
        /// Uses the store.
        ///
        /// @param highestIndex the highest index of any intact entry in the journal
        void accept(Store store, long highestIndex) throws IOException;
    }

    public QuorumLossRecovery(MemberOptions options, Disk disk, StateMachineModules modules) {
        this.options = options;
        this.disk = disk;
        this.modules = modules;
        this.engines = new RocksDbDirectory(options.storage().directory().resolve("store"));
    }

    /// Checks the data directory as a start does. Returns its damage, or null if it is intact.
    ///
    /// @throws MemberStartException if the directory is in use, or belongs to another member
    public @Nullable CorruptDataException findDamage(RandomGenerator random) throws MemberStartException {
        try {
            DataDirectory directory = DataDirectory.open(disk, options, random);
            try (JournalRecovery _ = StartupRecovery.check(disk, engines, modules, directory, options)) {
                return null;
            } finally {
                DataDirectory.release(directory.lock());
            }
        } catch (CorruptDataException e) {
            return e;
        }
    }

    /// Applies the journal to a copy of the store.
    ///
    /// @param work a directory for the copy, which is deleted afterwards
    /// @throws MemberStartException if the store is damaged, and the journal cannot rebuild it
    public void recover(Path work, Result result) throws MemberStartException, IOException {
        AutoCloseable lock = DataDirectory.lock(disk, options.storage().directory());
        try {
            var copy = new RocksDbDirectory(work);
            engines.copyTo(copy);
            EngineFailure storeDamage = damageOf(copy);
            if (storeDamage != null) {
                disk.deleteTree(work);
            }
            try (var replay = new LogReplay(copy.open(), modules)) {
                options.bootstrap().initializeStore(replay.store());
                long highestIndex = replayJournal(replay, storeDamage);
                result.accept(replay.store(), highestIndex);
            }
        } catch (JournalException e) {
            throw new MemberStartException(String.valueOf(e.getMessage()), e);
        } catch (EngineFailure e) {
            if (!e.isDamage()) {
                throw e;
            }
            // The damage of a large store appears only when its data is read.
            throw unrecoverable(e);
        } finally {
            DataDirectory.release(lock);
            disk.deleteTree(work);
        }
    }

    private MemberStartException unrecoverable(EngineFailure damage) {
        return new MemberStartException(
                "no consistent state can be recovered from " + options.storage().directory()
                        + ": the store is damaged, and it"
                        + " could not be rebuilt from the journal. Restore a backup or a snapshot: see `althing ctl"
                        + " snapshot restore --help`",
                damage);
    }

    private static @Nullable EngineFailure damageOf(RocksDbDirectory store) {
        try {
            store.inspect().close();
            return null;
        } catch (EngineFailure e) {
            if (!e.isDamage()) {
                throw e;
            }
            return e;
        }
    }

    private long replayJournal(LogReplay replay, @Nullable EngineFailure storeDamage)
            throws IOException, JournalException, MemberStartException {
        AppliedPosition applied = replay.store().applied();
        var position = new LogPosition(applied.term(), applied.index());
        try (var journal = JournalSalvage.read(
                disk, options.storage().journalDirectory(), options.storage().journal(), position)) {
            long next = applied.index() + 1;
            if (storeDamage != null && journal.entry(next) == null) {
                throw unrecoverable(storeDamage);
            }
            SkippedCommands skipped = skip(journal, applied.index());
            while (journal.entry(next++) instanceof LogEntry entry) {
                if (replay.store().sites().standby().hasCompleteCopy()) {
                    // A running member would now replace its store. The later entries do not fit the old store.
                    throw new MemberStartException("cannot apply the journal from entry " + entry.index()
                            + " on, because this member installed a primary's full copy there. Use another member, or"
                            + " restore a backup or a snapshot: see `althing ctl snapshot restore --help`");
                }
                replay.apply(skipped.mark(entry));
                replay.publish();
            }
            return journal.highestIndex();
        }
    }

    /// Skips the commands that the operator has named. No other member is left to agree.
    private SkippedCommands skip(JournalSalvage journal, long appliedIndex) throws MemberStartException, IOException {
        var skipped = SkippedCommands.open(disk, options.storage().directory(), appliedIndex);
        for (ApplyStep step : options.skippedSteps()) {
            if (skipped.steps().contains(step)) {
                continue;
            }
            LogEntry entry = journal.entry(step.index());
            if (entry == null || !SkippedCommands.isPending(step, skipped.mark(entry))) {
                throw new MemberStartException("--skip-command " + step + " names no command that this member"
                        + " has yet to apply: copy the value from the line event=apply_held of its log");
            }
            skipped.add(step);
        }
        return skipped;
    }
}
