package io.althing.node.runtime;

import io.althing.journal.Journal;
import io.althing.node.DiskBudget;
import io.althing.node.MemberOptions;
import io.althing.node.environment.Environment;
import io.althing.raft.RaftInput;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.log.TermRun;
import io.althing.raft.membership.Configuration;
import io.althing.store.Store;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.engine.EngineClosedException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Flushes the store regularly, and compacts the journal up to the flushed index.
///
/// Entries are removed from the journal only after the store's flush has returned. Some more are
/// kept for members that are slightly behind.
final class StoreFlusher {
    private final Environment environment;
    private final Journal journal;
    private final JournalWriter writer;
    private final Supplier<Store> store;
    private final Consumer<RaftInput> core;
    private final LogRetention logRetention;
    private final long dueEntries;
    private final long keptEntries;
    private final DiskBudget journalBudget;

    /// A flush is also due after this many bytes of entries. That limits the size of the journal,
    /// and the time that a restart needs to replay it.
    private final long dueBytes;

    private final ConcurrentSkipListMap<Long, Configuration> configurations = new ConcurrentSkipListMap<>();

    /// The applied index at which the last flush was started. Used on the apply thread only.
    private long flushedIndex;

    private long bytesSince;

    /// Whether the journal's disk was nearly full when the last flush was started.
    private boolean wasLow;

    /// The applied index that has been reported to Raft. The store may already show later entries
    /// to readers.
    private volatile long appliedIndex;

    private volatile boolean isRunning;

    StoreFlusher(
            Environment environment,
            Journal journal,
            JournalWriter writer,
            Supplier<Store> store,
            Consumer<RaftInput> core,
            LogRetention logRetention,
            MemberOptions options) {
        this.environment = environment;
        this.journal = journal;
        this.writer = writer;
        this.store = store;
        this.core = core;
        this.logRetention = logRetention;
        this.dueEntries = options.snapshots().flushEntries();
        this.keptEntries = options.snapshots().catchUpEntries();
        this.journalBudget = DiskBudget.of(environment.disk(), options.storage().journalDirectory());
        this.dueBytes = Math.min(
                journalBudget.fileBytes(),
                DiskBudget.of(environment.disk(), options.storage().directory()).fileBytes());
        this.flushedIndex = store.get().applied().index();
        environment.condition().disk().journalFileBytes.set(journal.sizeBytes());
        configurations.put(journal.start().position().index(), journal.start().configuration());
        // Take only the applied configurations. Later ones may never be committed, and are added when they are
        // applied.
        journal.configurations().stream()
                .filter(logEntry -> logEntry.index() <= flushedIndex)
                .forEach(logEntry -> configuration(logEntry.index(), Configuration.decode(logEntry.payload())));
    }

    /// Records a committed configuration, which is in force from the entry `index` on.
    void configuration(long index, Configuration configuration) {
        configurations.put(index, configuration);
    }

    /// Counts applied entries, and starts a flush if one is due. Called on the apply thread each
    /// time that changes have become visible to readers.
    void applied(long index, long bytes) {
        appliedIndex = index;
        bytesSince += bytes;
        if (index - flushedIndex >= dueEntries || bytesSince >= dueBytes || isLow() != wasLow) {
            flushSoon();
        }
    }

    private boolean isLow() {
        return environment.condition().disk().isJournalDiskLow;
    }

    /// Flushes the store and compacts the journal, unless that is under way. Called on the apply
    /// thread.
    void flushSoon() {
        if (!isRunning) {
            flushedIndex = appliedIndex;
            bytesSince = 0;
            wasLow = isLow();
            isRunning = true;
            environment.background().execute(this::flush);
        }
    }

    /// Flushes the store at once, and then runs `next` on the background thread.
    void flushThen(Runnable next) {
        environment.background().execute(() -> {
            flush(store.get());
            next.run();
        });
    }

    /// Flushes the store, and returns the position that is now durable. Returns null if the store
    /// was closed meanwhile, because a snapshot replaces it or the member stops. In both cases the
    /// state is made durable anyway.
    static @Nullable AppliedPosition flush(Store store) {
        try {
            return store.flush();
        } catch (EngineClosedException _) {
            return null;
        }
    }

    private void flush() {
        environment.condition().disk().beforeFlush.run();
        AppliedPosition durable = flush(store.get());
        if (durable == null) {
            isRunning = false;
            return;
        }
        logRetention.standbys(store.get().sites().own().standbys(), durable.timeMillis());
        long durableIndex = Math.min(appliedIndex, durable.index());
        writer.runAfterSync(() -> {
            long heldIndex = logRetention.compactionMax(
                    environment.monotonicClock().nanoTime(),
                    () -> journal.sizeBytes() <= journalBudget.heldJournalBytes(isLow()));
            compact(Math.min(durableIndex - kept(), heldIndex));
            environment.condition().disk().journalFileBytes.set(journal.sizeBytes());
            isRunning = false;
        });
    }

    /// Returns how many entries are kept for lagging members. If entries are large, fewer are kept.
    private long kept() {
        long entries = journal.lastIndex() - journal.start().position().index();
        double share = Math.min(1, (double) journalBudget.keptJournalBytes(isLow()) / journal.sizeBytes());
        return Math.min(keptEntries, (long) (entries * share));
    }

    private void compact(long index) {
        LogPosition start = journal.start().position();
        if (index <= start.index() || index > journal.lastIndex()) {
            return;
        }
        SnapshotMetadata point = new SnapshotMetadata(
                new LogPosition(TermRun.termAt(journal.start(), journal.terms(), index), index),
                configurations.floorEntry(index).getValue());
        journal.compact(point);
        configurations.headMap(configurations.floorKey(index)).clear();
        core.accept(new RaftInput.Compacted(point));
    }

    /// Resets the recorded configurations after a snapshot has replaced the log up to `point`.
    void restartedAt(SnapshotMetadata point) {
        configurations.clear();
        configurations.put(point.position().index(), point.configuration());
    }
}
