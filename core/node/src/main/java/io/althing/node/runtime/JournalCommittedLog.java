package io.althing.node.runtime;

import io.althing.journal.Journal;
import io.althing.journal.JournalException;
import io.althing.node.CommittedLog;
import io.althing.node.LeaderInfo;
import io.althing.node.Member;
import io.althing.node.environment.Environment;
import io.althing.raft.log.LogEntry;
import io.althing.store.Store;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.SiteRole;
import io.althing.store.engine.Engine;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Implements [CommittedLog] with the journal and the store of a running member.
final class JournalCommittedLog implements CommittedLog {
    private final long clusterId;
    private final Environment environment;
    private final Journal journal;
    private final MemberComponents components;
    private final Member member;

    JournalCommittedLog(
            long clusterId, Environment environment, Journal journal, MemberComponents components, Member member) {
        this.clusterId = clusterId;
        this.environment = environment;
        this.journal = journal;
        this.components = components;
        this.member = member;
    }

    @Override
    public boolean isClockJumpHeld() {
        return member.time().dates().stepMillis() > 0;
    }

    @Override
    public Instant timestampAgo(Duration age) {
        return Instant.ofEpochMilli(member.time().timestampAgo(age.toMillis()));
    }

    @Override
    public long clusterId() {
        return clusterId;
    }

    /// Reports this member as leading only once it has applied an entry of its own term. Only then
    /// has it applied everything that earlier leaders committed.
    @Override
    public LogStatus status() {
        LeaderInfo leaderInfo = components.core.leadership();
        AppliedPosition applied = components.store().applied();
        // A standby writes no backup. Its log cannot be restored, and its data is that of another cluster.
        boolean hasOwnData =
                member.isPrimary() || components.store().sites().own().role() == SiteRole.RETIRED;
        boolean isLeading = leaderInfo.isSelf() && applied.term() == leaderInfo.term() && hasOwnData;
        return new LogStatus(isLeading ? leaderInfo.term() : 0, applied);
    }

    @Override
    public List<LogEntry> read(long fromIndex, long toIndex, int maxBytes) throws IOException {
        if (fromIndex < components.store().sites().own().standbyUntilIndex()) {
            return List.of();
        }
        List<LogEntry> unsynced = components.core.unsynced.read(fromIndex, maxBytes);
        long lastIndex = unsynced.isEmpty() ? Math.min(toIndex, components.core.unsynced.syncedIndex()) : toIndex;
        try {
            List<LogEntry> entries = unsynced.isEmpty() ? journal.read(fromIndex, maxBytes) : unsynced;
            return entries.stream()
                    .takeWhile(logEntry -> logEntry.index() <= lastIndex)
                    .map(components.skipped::mark)
                    .toList();
        } catch (JournalException e) {
            throw new IOException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public void archived(long index) {
        components.logRetention.archived(index);
    }

    @Override
    public CompletableFuture<StoreCopy> copyStore() {
        CompletableFuture<StoreCopy> copy = new CompletableFuture<>();
        // Flush first, so that the checkpoint blocks the apply thread only briefly.
        environment.background().execute(() -> {
            StoreFlusher.flush(components.store());
            environment.apply().execute(() -> checkpoint(copy));
        });
        return copy;
    }

    private void checkpoint(CompletableFuture<StoreCopy> copy) {
        Store current = components.store();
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
