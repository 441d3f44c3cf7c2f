package io.althing.node.runtime;

import io.althing.journal.Journal;
import io.althing.journal.JournalException;
import io.althing.node.CommittedLog;
import io.althing.node.LeaderInfo;
import io.althing.node.environment.Environment;
import io.althing.raft.log.LogEntry;
import io.althing.store.Store;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.engine.Engine;
import io.althing.store.module.ClusterTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Implements [CommittedLog] with the journal and the store of a running member.
final class JournalCommittedLog implements CommittedLog {
    private final long clusterId;
    private final Environment environment;
    private final Journal journal;
    private final RaftLoop core;
    private final LogRetention logRetention;
    private final Supplier<Store> store;
    private final Supplier<ClusterTime> clock;
    private final BooleanSupplier hasOwnData;

    JournalCommittedLog(
            long clusterId,
            Environment environment,
            Journal journal,
            RaftLoop core,
            LogRetention logRetention,
            Supplier<Store> store,
            Supplier<ClusterTime> clock,
            BooleanSupplier hasOwnData) {
        this.hasOwnData = hasOwnData;
        this.clusterId = clusterId;
        this.environment = environment;
        this.journal = journal;
        this.core = core;
        this.logRetention = logRetention;
        this.store = store;
        this.clock = clock;
    }

    @Override
    public boolean isClockJumpHeld() {
        return clock.get().dates().stepMillis() > 0;
    }

    @Override
    public Instant timestampAgo(Duration age) {
        return Instant.ofEpochMilli(clock.get().timestampAgo(age.toMillis()));
    }

    @Override
    public long clusterId() {
        return clusterId;
    }

    /// Reports this member as leading only once it has applied an entry of its own term. Only then
    /// has it applied everything that earlier leaders committed.
    @Override
    public LogStatus status() {
        LeaderInfo leaderInfo = core.leadership();
        AppliedPosition applied = store.get().applied();
        // A standby writes no backup. Its log cannot be restored, and its data is that of another cluster.
        boolean isLeading = leaderInfo.isSelf() && applied.term() == leaderInfo.term() && hasOwnData.getAsBoolean();
        return new LogStatus(isLeading ? leaderInfo.term() : 0, applied);
    }

    @Override
    public List<LogEntry> read(long fromIndex, long toIndex, int maxBytes) throws IOException {
        if (fromIndex < store.get().sites().own().standbyUntilIndex()) {
            return List.of();
        }
        try {
            return journal.read(fromIndex, maxBytes).stream()
                    .takeWhile(logEntry -> logEntry.index() <= toIndex)
                    .toList();
        } catch (JournalException e) {
            throw new IOException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public void archived(long index) {
        logRetention.archived(index);
    }

    @Override
    public CompletableFuture<StoreCopy> copyStore() {
        CompletableFuture<StoreCopy> copy = new CompletableFuture<>();
        // Flush first, so that the checkpoint blocks the apply thread only briefly.
        environment.background().execute(() -> {
            StoreFlusher.flush(store.get());
            environment.apply().execute(() -> checkpoint(copy));
        });
        return copy;
    }

    private void checkpoint(CompletableFuture<StoreCopy> copy) {
        Store current = store.get();
        Engine.Checkpoint checkpoint;
        try {
            checkpoint = current.engine().checkpoint();
        } catch (RuntimeException e) {
            // A failed backup must not stop the member. If the disk is really broken, the next write will notice.
            copy.completeExceptionally(e);
            return;
        }
        if (!copy.complete(new StoreCopy(current.applied(), checkpoint))) {
            checkpoint.close();
        }
    }
}
