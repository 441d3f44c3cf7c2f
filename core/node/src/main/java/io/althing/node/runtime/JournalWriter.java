package io.althing.node.runtime;

import io.althing.journal.Journal;
import io.althing.node.environment.BatchingQueue;
import io.althing.node.environment.Environment;
import io.althing.node.environment.PeerMessage;
import io.althing.node.maintenance.DiskHealthMonitor;
import io.althing.node.metrics.JournalSyncEvent;
import io.althing.node.metrics.NodeMetrics;
import io.althing.raft.HardState;
import io.althing.raft.RaftEffect;
import io.althing.raft.RaftMessage;
import io.althing.raft.log.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import jdk.jfr.FlightRecorder;
import org.jspecify.annotations.Nullable;

/// Executes Raft's writes on the journal thread. All writes that arrive while the thread is busy
/// share the next fsync.
final class JournalWriter implements DiskHealthMonitor.JournalProgress {
    private final Journal journal;
    private final Environment environment;
    private final LongConsumer persisted;
    private final BatchingQueue<Runnable> batchingQueue;
    private final List<LogEntry> run = new ArrayList<>();
    private final List<RaftEffect.Send> whenDurable = new ArrayList<>();
    private long lastSequence;
    private final JournalSyncTimes syncs;
    private long lastIndex;
    private long unsyncedEntries;
    private long unsyncedBytes;
    private boolean isDirty;

    /// Used on the core thread only.
    private long submittedSequence;

    private volatile long durableSequence;

    /// Creates the writer.
    ///
    /// @param persisted is called on the journal thread with the sequence number of the last
    ///     durable write
    JournalWriter(Journal journal, Environment environment, JournalSyncTimes syncs, LongConsumer persisted) {
        this.journal = journal;
        this.environment = environment;
        this.syncs = syncs;
        this.persisted = persisted;
        this.batchingQueue =
                new BatchingQueue<>("journal", environment.journal(), environment, Runnable::run, this::sync);
    }

    void put(List<RaftEffect.Persist> batch) {
        submittedSequence = batch.getLast().sequence();
        batchingQueue.put(() -> batch.forEach(this::write));
    }

    /// Runs a task on the journal thread, after all earlier writes are durable and before any later
    /// write. Submitting the task to the executor directly would not guarantee this order, because
    /// a long queue is handled in several batches.
    void runAfterSync(Runnable task) {
        batchingQueue.put(() -> {
            sync();
            task.run();
        });
    }

    @Override
    public long submittedSequence() {
        return submittedSequence;
    }

    @Override
    public long durableSequence() {
        return durableSequence;
    }

    private void write(RaftEffect.Persist persist) {
        List<LogEntry> entries = persist.entries();
        if (persist.hardState() != null) {
            flushRun();
            append(persist.hardState(), entries);
            isDirty = true;
        } else {
            run.addAll(entries);
        }
        whenDurable.addAll(persist.whenDurable());
        lastSequence = persist.sequence();
    }

    private void flushRun() {
        if (!run.isEmpty()) {
            append(null, run);
            run.clear();
            isDirty = true;
        }
    }

    private void append(@Nullable HardState hardState, List<LogEntry> entries) {
        long beganNanos = environment.monotonicClock().nanoTime();
        long bytes = journal.append(hardState, entries);
        environment.metrics().journalBytes.add(bytes);
        unsyncedBytes += bytes;
        unsyncedEntries += entries.size();
        if (!entries.isEmpty()) {
            lastIndex = entries.getLast().index();
        }
        environment.metrics().journalWrite.observe(environment.monotonicClock().nanoTime() - beganNanos);
    }

    private void sync() {
        if (lastSequence == 0) {
            return;
        }
        flushRun();
        if (isDirty) {
            JournalSyncEvent event = FlightRecorder.isInitialized() ? new JournalSyncEvent() : null;
            long beganNanos = environment.monotonicClock().nanoTime();
            journal.sync();
            if (event != null) {
                commitEvent(event);
            }
            synced(beganNanos);
            isDirty = false;
        }
        sendDurableMessages();
    }

    private void commitEvent(JournalSyncEvent event) {
        event.end();
        if (event.shouldCommit()) {
            event.lastIndex = lastIndex;
            event.entries = unsyncedEntries;
            event.bytes = unsyncedBytes;
            event.commit();
        }
    }

    private void synced(long beganNanos) {
        long nowNanos = environment.monotonicClock().nanoTime();
        NodeMetrics nodeMetrics = environment.metrics();
        nodeMetrics.journalSync.observe(nowNanos - beganNanos);
        nodeMetrics.recentJournalSyncs.observe(nowNanos - beganNanos);
        nodeMetrics.syncEntries.observe(unsyncedEntries);
        nodeMetrics.syncBytes.observe(unsyncedBytes);
        syncs.synced(lastIndex, nowNanos);
        unsyncedEntries = 0;
        unsyncedBytes = 0;
    }

    private void sendDurableMessages() {
        for (RaftEffect.Send send : whenDurable) {
            // Several messages are cheaper on the network's thread, which writes them with one system call.
            if (whenDurable.size() == 1 && send.raftMessage() instanceof RaftMessage.AppendReply reply) {
                environment.peerNetwork().sendDirectly(send.to(), reply);
            } else {
                environment.peerNetwork().send(send.to(), new PeerMessage.Consensus(send.raftMessage()));
            }
        }
        whenDurable.clear();
        durableSequence = lastSequence;
        persisted.accept(lastSequence);
        lastSequence = 0;
    }
}
