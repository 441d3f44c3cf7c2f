package io.althing.feature.coordination.simulation;

import io.althing.backup.Archiver;
import io.althing.backup.Backup;
import io.althing.backup.BackupPolicy;
import io.althing.backup.SuccessorNotes;
import io.althing.backup.storage.BackupStorage;
import io.althing.node.CommittedLog;
import io.althing.node.encryption.FileCipher;
import io.althing.node.environment.SerialScheduler;
import io.althing.node.runtime.RunningMember;
import io.althing.raft.log.LogEntry;
import io.althing.simulation.cluster.SimProcess;
import io.althing.store.Store;
import io.althing.store.cluster.Successor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Runs the production [Archiver] in a simulated member, with times that let backups expire within
/// a run. It passes on the member's log, but copies the store at once, because the archiver waits
/// for the copy and the simulator has only one thread.
final class SimulatedArchiver implements CommittedLog {

    private static final BackupPolicy POLICY =
            new BackupPolicy(Duration.ofMillis(500), Duration.ofSeconds(5), Duration.ofSeconds(4));

    private final RunningMember member;
    private final CommittedLog log;
    private final Backup backup;
    private final SerialScheduler rounds;
    private final Archiver archiver;

    SimulatedArchiver(RunningMember member, SimProcess process, BackupStorage storage) {
        this.member = member;
        this.log = member.committedLog();
        this.backup = new Backup(storage, log.clusterId(), FileCipher.NONE);
        this.rounds = process.executor(1_000_000);
        this.archiver = new Archiver(
                this,
                storage,
                FileCipher.NONE,
                POLICY,
                member.metrics().backup,
                member.majorityClock(),
                process.executor(300_000_000));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The next round retires the cluster if this one has failed.
    void round() {
        archiver.runOnce();
        try {
            long generation = member.store().sites().own().generation();
            if (log.status().ledTerm() != 0
                    && SuccessorNotes.newest(
                                    backup,
                                    generation + 1,
                                    member.clusterClock().millis())
                            instanceof Successor successor) {
                member.standby().retireFor(successor);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        rounds.schedule(POLICY.interval().toNanos(), this::round);
    }

    @Override
    public CompletableFuture<StoreCopy> copyStore() {
        Store store = member.store();
        return CompletableFuture.completedFuture(
                new StoreCopy(store.applied(), store.engine().checkpoint()));
    }

    @Override
    public long clusterId() {
        return log.clusterId();
    }

    @Override
    public LogStatus status() {
        return log.status();
    }

    @Override
    public List<LogEntry> read(long fromIndex, long toIndex, int maxBytes) throws IOException {
        return log.read(fromIndex, toIndex, maxBytes);
    }

    @Override
    public void archived(long index) {
        log.archived(index);
    }
}
