package io.althing.node.runtime;

import io.althing.journal.Journal;
import io.althing.node.environment.BatchingQueue;
import io.althing.node.environment.Environment;
import io.althing.node.environment.MonotonicClock;
import io.althing.node.environment.SerialScheduler;
import io.althing.node.metrics.ApplyEvent;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.metrics.WriteLatencyMetrics;
import io.althing.node.recovery.LogEntryHandler;
import io.althing.node.recovery.LogReplay;
import io.althing.node.recovery.SkipMarks;
import io.althing.node.recovery.SkippedCommands;
import io.althing.node.recovery.StartupRecovery;
import io.althing.node.request.CommandBatch;
import io.althing.node.request.OperationCounter;
import io.althing.node.request.PendingBatch;
import io.althing.node.request.WriteQueue;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.Configuration;
import io.althing.store.Store;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.SiteChange;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import jdk.jfr.FlightRecorder;

/// Applies committed entries to the store and answers the clients that wait for them. Used on the
/// apply thread only.
final class Applier {
    /// After this many bytes of applied entries, the changes are made visible at the latest,
    /// because readers and clients wait until then.
    private static final int PUBLISH_BYTES_MAX = 4 << 20;

    /// Receives the events of the applier, on the apply thread.
    interface Listener {
        /// Called when everything up to `index` is applied and visible to readers.
        ///
        /// @param ownBatches how many of this member's batches were answered since the last call
        /// @param bytes the size of the entries that were applied since the last call
        void applied(long term, long index, int ownBatches, long bytes);

        /// Called with the cluster time of an applied entry, or of the last entry in an installed
        /// snapshot.
        ///
        /// @param ofData the time of the data after that entry
        void timeApplied(long term, long index, EntryTime time, ClusterTime ofData);

        void leaseGranted(GrantedLease lease, long index);

        void leaseRevoked(long id);

        /// Called if a command should have ended this lease, but the lease still exists.
        void expiryPostponed(long id);

        void membershipChanged();

        /// Called when the cluster has become a primary or a standby, or has retired.
        void roleChanged();

        /// Called when writes have paused and the store's maintenance has finished.
        void idle();

        /// Called with this member's state hash after a check entry, at which all members compare
        /// their hashes.
        void stateChecked(long index, long stateHash);

        /// Called when a client has asked, in this term, that leadership move to the member
        /// `target`.
        void leaderMoved(long term, long target);

        /// An operator has accepted a jump of the clocks in this term.
        void clockJumpAccepted(long term, long jumpMillisMax);

        void alarmRaised(MemberAlarm memberAlarm);

        void configurationApplied(long index, Configuration configuration);
    }

    private record Committed(List<LogEntry> entries, long atNanos) {}

    private record Reply(PendingBatch batch, long index, long committedNanos, List<CommandResult> commandResults) {}

    private final Journal journal;
    private final WriteQueue writeQueue;
    private final Listener listener;
    private final SerialScheduler scheduler;
    private final MonotonicClock clock;
    private final NodeMetrics nodeMetrics;
    private final JournalSyncTimes syncs;
    private final ApplyMonitor monitor;
    private final SkippedCommands skipped;
    private final BatchingQueue<Committed> batchingQueue;
    private final IdleDetector idleDetector;
    private final Runnable maintain = this::maintain;
    private final ArrayDeque<Committed> waiting = new ArrayDeque<>();
    private final List<Reply> replies = new ArrayList<>();
    private final List<Runnable> notifications = new ArrayList<>();
    private Runnable copyInstaller = () -> {};
    private Store store;
    private long term;
    private long index;
    private int unpublishedBytes;
    private long unpublishedHeldBytes;
    private int unpublished;
    private boolean isMaintenanceScheduled;
    private boolean hasSiteChange;
    /// True from the moment that writes pause until the maintenance that follows has finished.
    private boolean isIdle;

    Applier(
            Store store,
            Journal journal,
            WriteQueue writeQueue,
            Environment environment,
            JournalSyncTimes syncs,
            ApplyMonitor monitor,
            SkippedCommands skipped,
            Listener listener) {
        this.store = store;
        this.journal = journal;
        this.writeQueue = writeQueue;
        this.scheduler = environment.apply();
        this.clock = environment.monotonicClock();
        this.nodeMetrics = environment.metrics();
        this.listener = listener;
        this.syncs = syncs;
        this.monitor = monitor;
        this.skipped = skipped;
        this.idleDetector = new IdleDetector(scheduler, () -> {
            isIdle = true;
            startMaintenance();
        });
        this.batchingQueue = new BatchingQueue<>("apply", scheduler, environment, this::apply, this::publish);
        this.term = store.applied().term();
        this.index = store.applied().index();
    }

    void put(List<LogEntry> entries) {
        batchingQueue.put(new Committed(entries, clock.nanoTime()));
    }

    /// Tries again to apply the entries that wait behind a fatal command. Thread-safe.
    void resume() {
        put(List.of());
    }

    private void apply(Committed committed) {
        waiting.add(committed);
        while (!waiting.isEmpty() && applyAll(waiting.element())) {
            waiting.remove();
        }
        if (!waiting.isEmpty()) {
            // Publish first, because the operator's login is checked against this state.
            publish();
        }
        monitor.holds(!waiting.isEmpty());
    }

    /// Returns false if it has stopped before a command that has killed this member repeatedly.
    private boolean applyAll(Committed committed) {
        for (LogEntry logEntry : committed.entries) {
            if (!applyFromJournal(logEntry.index(), committed.atNanos) || !apply(logEntry, committed.atNanos)) {
                return false;
            }
        }
        return true;
    }

    /// Reads from the journal and applies any entries before this index that are still missing.
    /// After a restart, Raft does not deliver the entries that were not loaded into memory.
    private boolean applyFromJournal(long beforeIndex, long committedNanos) {
        while (index + 1 < beforeIndex) {
            List<LogEntry> read = StartupRecovery.fetch(journal, index + 1, PUBLISH_BYTES_MAX);
            if (read.isEmpty()) {
                throw new IllegalStateException("the journal lacks the committed entry " + (index + 1));
            }
            for (LogEntry entry : read) {
                if (entry.index() < beforeIndex && !apply(entry, committedNanos)) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean apply(LogEntry logEntry, long committedNanos) {
        if (logEntry.index() <= index) {
            // A snapshot that was installed meanwhile already contains this entry.
            return true;
        }
        installCopy();
        LogEntry marked = skipped.begin(logEntry, monitor.fatal);
        if (marked == null) {
            return false;
        }
        monitor.holds(false);
        ApplyEvent event = FlightRecorder.isInitialized() ? new ApplyEvent() : null;
        long beganNanos = clock.nanoTime();
        switch (logEntry.kind()) {
            case NOOP -> store.apply(logEntry.term(), logEntry.index(), List.of());
            case CONFIGURATION -> {
                Configuration configuration = LogEntryHandler.applyConfiguration(store, logEntry);
                notifications.add(() -> listener.configurationApplied(logEntry.index(), configuration));
            }
            case COMMAND -> applyCommands(marked, committedNanos);
        }
        skipped.ended(logEntry.index());
        nodeMetrics.applied(clock.nanoTime() - beganNanos);
        if (event != null) {
            commitEvent(event, logEntry);
        }
        term = logEntry.term();
        index = logEntry.index();
        unpublished++;
        unpublishedBytes += logEntry.sizeBytes();
        unpublishedHeldBytes += store.lastHeldBytes();
        if (unpublishedBytes >= PUBLISH_BYTES_MAX || unpublishedHeldBytes >= PUBLISH_BYTES_MAX || hasSiteChange) {
            hasSiteChange = false;
            publish();
            installCopy();
        }
        return true;
    }

    /// Sets what replaces the store of a standby once it has received a full copy.
    void installCopiesWith(Runnable installer) {
        copyInstaller = installer;
    }

    /// Runs before an entry too, because a crash may have interrupted the installation.
    private void installCopy() {
        if (store.sites().standby().hasCompleteCopy()) {
            copyInstaller.run();
        }
    }

    private static void commitEvent(ApplyEvent event, LogEntry logEntry) {
        event.end();
        if (event.shouldCommit()) {
            event.index = logEntry.index();
            event.bytes = logEntry.sizeBytes();
            event.commit();
        }
    }

    private void applyCommands(LogEntry logEntry, long committedNanos) {
        CommandBatch batch = CommandBatch.decode(logEntry.payload());
        List<Command> commands = new ArrayList<>(batch.commands().size());
        List<CommandResult> commandResults = decodeAndApply(logEntry, batch, commands);
        listener.timeApplied(logEntry.term(), logEntry.index(), batch.time(), store.pendingTime());
        for (int i = 0; i < commands.size(); i++) {
            notifyOf(logEntry, commands.get(i).unwrap(), commandResults.get(i));
            OperationCounter.count(commandResults.get(i), nodeMetrics);
        }
        for (long lease : store.takeModuleLeases()) {
            notifications.add(() -> notifyOfLease(lease, logEntry.index()));
        }
        writeQueue.applied(commands, store.lastSharedSteps());
        PendingBatch own = writeQueue.claim(batch, commandResults, store.lastSharedSteps());
        if (own != null) {
            replies.add(new Reply(own, logEntry.index(), committedNanos, commandResults));
        }
        if (hasSiteChange) {
            LogReplay.follow(store, commands);
            // A standby has no timers for the leases of its primary.
            store.takeModuleLeases();
        }
    }

    /// Decodes and applies the commands of an entry, and returns their results. A skipped command
    /// gets a failure as its result.
    ///
    /// @param commands an empty list, to which the decoded commands are added
    private List<CommandResult> decodeAndApply(LogEntry logEntry, CommandBatch batch, List<Command> commands) {
        monitor.entryBegins(logEntry.index(), batch);
        List<CommandResult> results;
        try {
            for (ByteBuffer encoded : batch.commands()) {
                monitor.commandBegins(commands.size());
                commands.add(SkipMarks.decode(encoded));
            }
            results = store.apply(logEntry.term(), logEntry.index(), batch.time(), commands, monitor);
        } catch (RuntimeException | Error e) {
            monitor.halts(e);
            throw e;
        }
        monitor.workEnded();
        for (int i = 0; i < results.size(); i++) {
            if (SkipMarks.isCommandSkipped(batch.commands().get(i))
                    && !results.get(i).isPostponed()) {
                monitor.commandSkipped(i);
                results.set(
                        i, new CommandResult.Failed(results.get(i).revision(), CommandResult.Failure.INTERNAL_ERROR));
            }
        }
        return results;
    }

    private void notifyOf(LogEntry logEntry, Command command, CommandResult commandResult) {
        if (commandResult instanceof CommandResult.Failed) {
            return;
        }
        switch (command) {
            case Command.GrantLease(var id, var ttl) ->
                notifications.add(() -> listener.leaseGranted(new GrantedLease(id, ttl, ""), logEntry.index()));
            case Command.RevokeLease revoke -> notifications.add(() -> notifyIfRevoked(revoke.id()));
            case Command.ExpireLeases expire ->
                notifications.add(() -> expire.ids().forEach(this::notifyIfRevoked));
            case MembershipChange _, Command.RaiseFeatureLevel _ -> notifications.add(listener::membershipChanged);
            case Command.Compact compact -> notifications.add(this::startMaintenance);
            case Command.Put _,
                    Command.DeleteRange _,
                    Command.Transaction _,
                    Command.ModuleRequest _,
                    Command.Batch _ -> {}
            case Command.CheckState _ -> {
                long hash = store.stateHash();
                notifications.add(() -> listener.stateChecked(logEntry.index(), hash));
            }
            case Command.AcceptClockJump(var millis) ->
                notifications.add(() -> listener.clockJumpAccepted(logEntry.term(), millis));
            case Command.MoveLeader(var target) ->
                notifications.add(() -> listener.leaderMoved(logEntry.term(), target));
            case Command.RaiseAlarm(var memberAlarm) -> notifications.add(() -> listener.alarmRaised(memberAlarm));
            case SiteChange.Begin _, SiteChange.Rejoin _, SiteChange.Retire _, SiteChange.Promote _ -> {
                hasSiteChange = true;
                notifications.add(listener::roleChanged);
            }
            case SiteChange _ -> hasSiteChange = true;
            case AuthChange _ -> monitor.hasUnpublishedUsers = true;
            case Command.ClearAlarm _, Command.RecordAudit _ -> {}
            case Command.Authenticated _, Command.Audited _ ->
                throw new AssertionError("commands are unwrapped before");
        }
    }

    /// Notifies the listener of a lease that a module has granted or ended. It looks at the current
    /// state, because a granted lease may already have ended again.
    private void notifyOfLease(long id, long grantIndex) {
        GrantedLease lease = store.lease(id);
        if (lease == null) {
            listener.leaseRevoked(id);
        } else {
            listener.leaseGranted(lease, grantIndex);
        }
    }

    /// Tells the listener whether a lease has really ended. An expiry command may leave leases in
    /// place: one from an earlier term removes none, and one that reaches the limit on its work
    /// removes only some.
    private void notifyIfRevoked(long leaseId) {
        if (store.lease(leaseId) == null) {
            listener.leaseRevoked(leaseId);
        } else {
            listener.expiryPostponed(leaseId);
        }
    }

    private void publish() {
        if (unpublished == 0) {
            return;
        }
        long beganNanos = clock.nanoTime();
        monitor.otherWorkBegins();
        store.publish();
        monitor.hasUnpublishedUsers = false;
        nodeMetrics.publish.observe(clock.nanoTime() - beganNanos);
        replies.forEach(this::answer);
        notifications.forEach(Runnable::run);
        listener.applied(term, index, replies.size(), unpublishedBytes);
        monitor.workEnded();
        idleDetector.applied(unpublishedBytes);
        replies.clear();
        notifications.clear();
        unpublished = 0;
        unpublishedBytes = 0;
        unpublishedHeldBytes = 0;
        if (store.maintenance().isIndexMaintenanceDue(false)
                || store.maintenance().isCompactionDue()) {
            startMaintenance();
        }
    }

    private void answer(Reply reply) {
        PendingBatch batch = reply.batch;
        batch.answer(reply.commandResults);
        WriteLatencyMetrics.Timestamps timestamps = new WriteLatencyMetrics.Timestamps(
                batch.arrivedNanos,
                batch.addressedNanos,
                syncs.of(reply.index),
                reply.committedNanos,
                clock.nanoTime());
        nodeMetrics.writeLatencyMetrics.add(timestamps);
        batch.record(reply.index, timestamps);
    }

    /// Schedules the store's maintenance, which writes checkpoints of the index and deletes
    /// compacted versions. It runs in small steps between entries.
    void startMaintenance() {
        if (!isMaintenanceScheduled) {
            isMaintenanceScheduled = true;
            scheduler.execute(maintain);
        }
    }

    private void maintain() {
        isMaintenanceScheduled = false;
        monitor.otherWorkBegins();
        if (unpublished == 0 && store.maintenance().isIndexMaintenanceDue(isIdle)) {
            store.maintenance().maintainIndex(isIdle);
            startMaintenance();
        } else if (unpublished == 0 && store.maintenance().compactStep()) {
            startMaintenance();
        } else if (isIdle) {
            isIdle = false;
            listener.idle();
        }
        monitor.workEnded();
    }

    /// Continues with the store from an installed snapshot. Queued entries that the snapshot
    /// already contains are skipped.
    void moveTo(Store other) {
        store = other;
        term = other.applied().term();
        index = other.applied().index();
        listener.timeApplied(term, index, EntryTime.of(other.applied().timeMillis()), other.time());
        skipped.ended(index);
        if (!waiting.isEmpty()) {
            resume();
        }
    }
}
