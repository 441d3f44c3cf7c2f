package io.althing.node.standby;

import io.althing.node.CommittedLog;
import io.althing.node.PrimarySource;
import io.althing.node.StandbyControl;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.SiteRole;
import io.althing.store.cluster.SiteState;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.cluster.StandbyState;
import io.althing.store.cluster.Successor;
import io.althing.store.command.SiteChange;
import io.althing.store.data.Bytes;
import io.althing.store.engine.Engine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Serves this member's log and copies of its store to standbys. Any member can do that, and none
/// needs to remember a standby between two requests, except while it sends a copy. Thread-safe.
final class PrimaryLog implements PrimarySource {

    private static final System.Logger LOG = System.getLogger(PrimaryLog.class.getName());

    /// How long a read waits for new entries. An idle standby learns this often that it is current.
    private static final Duration WAIT = Duration.ofMillis(400);

    private static final Duration WAIT_STEP = Duration.ofMillis(10);

    /// How often a standby's progress is written to the log.
    private static final long REPORT_MILLIS = 5_000;

    /// Each open copy keeps the store's old files on the disk.
    private static final int COPIES_MAX = 4;

    /// How far a mark looks back for an entry with commands.
    private static final int MARK_ENTRIES_MAX = 64;

    private static final Duration COPY_IDLE_MAX = Duration.ofMinutes(1);

    private static final class OpenCopy {
        final long standbyId;
        final Engine.Checkpoint checkpoint;
        volatile long usedNanos;

        OpenCopy(long standbyId, Engine.Checkpoint checkpoint) {
            this.standbyId = standbyId;
            this.checkpoint = checkpoint;
        }
    }

    private final OwnCluster own;
    private final CommittedLog log;
    private final Executor readers;
    private final Map<Long, OpenCopy> copies = new ConcurrentSkipListMap<>();
    private final AtomicBoolean isReporting = new AtomicBoolean();

    /// @param readers runs the reads from the disk
    PrimaryLog(OwnCluster own, CommittedLog log, Executor readers) {
        this.own = own;
        this.log = log;
        this.readers = readers;
    }

    private Identity identity() {
        SiteState site = own.sites().own();
        return new Identity(
                own.id(),
                site.history(),
                site.predecessor(),
                own.member().isPrimary(),
                site.generation(),
                own.member().store().revision(),
                own.clientUrls(),
                site.role() == SiteRole.RETIRED ? site.successor() : null);
    }

    @Override
    public CompletableFuture<Page> read(long primaryId, StandbyReport standby) {
        if (primaryId == own.id()) {
            reportIfDue(standby);
        }
        long beganNanos = own.clock().nanoTime();
        return own.await(() -> own.member().store().applied().index() > standby.index(), WAIT_STEP, WAIT)
                .thenCompose(_ -> {
                    long waitedMillis = (own.clock().nanoTime() - beganNanos) / 1_000_000;
                    long nowMillis = own.millis();
                    // Without this, a member that is cut off would claim that there is nothing new.
                    return own.current()
                            .thenApplyAsync(_ -> page(primaryId, standby.index(), nowMillis, waitedMillis), readers);
                });
    }

    private Page page(long primaryId, long afterIndex, long nowMillis, long waitedMillis) {
        AppliedPosition applied = log.status().applied();
        refuseIfStandby();
        if (primaryId != own.id() || afterIndex < own.sites().own().standbyUntilIndex()) {
            return Page.withoutEntries(identity());
        }
        if (afterIndex > applied.index()) {
            throw new StandbyControl.Refused(
                    "the standby has entry " + afterIndex + ", but the log of its primary ends at entry "
                            + applied.index()
                            + ", " + SourceHistory.SHORTER + ". Promote the standby, or give up its data with"
                            + " `ctl standby rejoin`");
        }
        List<LogEntry> entries;
        Mark mark;
        try {
            entries = afterIndex == applied.index() ? List.of() : log.read(afterIndex + 1, applied.index(), PAGE_BYTES);
            mark = markAt(afterIndex);
        } catch (IOException e) {
            throw new StandbyControl.Refused("the primary cannot read its log: " + e.getMessage());
        }
        boolean isAtEnd = afterIndex + entries.size() == applied.index();
        if (mark == null || (entries.isEmpty() && !isAtEnd)) {
            return Page.withoutEntries(identity());
        }
        var follow = new SiteChange.Follow(
                afterIndex,
                entries.stream().map(PrimarySource::entryOf).toList(),
                isAtEnd ? OptionalLong.of(applied.stateHash()) : OptionalLong.empty(),
                new StandbyState.Progress(applied.revision(), isAtEnd ? nowMillis : 0, 0, 0));
        return new Page(identity(), follow, isAtEnd, waitedMillis, mark);
    }

    /// Returns null if this member no longer has the entry.
    private @Nullable Mark markAt(long index) throws IOException {
        var entries = new ArrayList<LogEntry>();
        for (long at = index; at > Math.max(0, index - MARK_ENTRIES_MAX); at--) {
            List<LogEntry> read = log.read(at, at, 1);
            entries.addAll(0, read);
            if (read.isEmpty() || read.getFirst().kind() == EntryKind.COMMAND) {
                break;
            }
        }
        return entries.isEmpty() ? null : SourceHistory.markOf(entries);
    }

    private void refuseIfStandby() {
        if (own.sites().isStandby() || (own.sites().isPrimary() && !own.member().isPrimary())) {
            throw new StandbyControl.Refused("the source is a standby itself: set --standby-of to the primary");
        }
    }

    private void reportIfDue(StandbyReport standby) {
        long nowMillis = own.millis();
        boolean isRecent = own.sites().own().standbys().stream()
                .anyMatch(each ->
                        each.clusterId() == standby.clusterId() && nowMillis - each.timeMillis() < REPORT_MILLIS);
        if (!isRecent && !own.sites().isStandby() && isReporting.compareAndSet(false, true)) {
            own.member().write(new SiteChange.Report(standby), _ -> isReporting.set(false));
        }
    }

    @Override
    public CompletableFuture<Copy> openCopy(long primaryId, StandbyReport standby) {
        return own.current()
                .thenApplyAsync(_ -> reportForCopy(standby), readers)
                .thenCompose(report -> {
                    refuseIfStandby();
                    if (standby.clusterId() == own.id()) {
                        throw new StandbyControl.Refused(
                                "the standby has the cluster id of its source: check --standby-of, or create"
                                        + " the standby with another --initial-cluster-token");
                    }
                    return own.write(new SiteChange.Report(report));
                })
                .thenCompose(_ -> log.copyStore())
                .thenApplyAsync(made -> opened(standby.clusterId(), made), readers);
    }

    /// Returns a report that makes all members keep the entries after a new copy. It releases no
    /// entries: the request may be a late one, and the standby may already follow an earlier copy.
    private StandbyReport reportForCopy(StandbyReport standby) {
        long index = own.member().store().applied().index();
        for (StandbyReport last : own.sites().own().standbys()) {
            if (last.clusterId() == standby.clusterId() && readableMarkAt(last.index()) != null) {
                index = Math.min(index, last.index());
            }
        }
        return new StandbyReport(standby.clusterId(), standby.clientUrls(), index, standby.lagMillis(), 0);
    }

    private Copy opened(long standbyId, CommittedLog.StoreCopy made) {
        copies.forEach((id, older) -> {
            if (older.standbyId == standbyId) {
                close(id);
            }
        });
        if (copies.size() >= COPIES_MAX) {
            made.checkpoint().close();
            throw new StandbyControl.Refused(
                    "the member is already sending " + COPIES_MAX + " full copies; this standby gets its copy later");
        }
        long id = copyId(made.applied().index());
        var open = new OpenCopy(standbyId, made.checkpoint());
        open.usedNanos = own.clock().nanoTime();
        copies.put(id, open);
        closeWhenIdle(id, open);
        List<FullCopy.File> files = made.checkpoint().files().stream()
                .map(file -> new FullCopy.File(file.name(), file.sizeBytes()))
                .toList();
        AppliedPosition applied = made.applied();
        return new Copy(identity(), new FullCopy(id, own.id(), applied.index(), applied.stateHash(), files));
    }

    /// A copy whose entry cannot be read is usable too, but a rejoin stops if it is interrupted.
    private long copyId(long index) {
        long random = own.member().randomId();
        return readableMarkAt(index) instanceof Mark mark ? SourceHistory.copyId(mark, random) : random;
    }

    private @Nullable Mark readableMarkAt(long index) {
        try {
            return markAt(index);
        } catch (IOException _) {
            return null;
        }
    }

    private void closeWhenIdle(long id, OpenCopy open) {
        own.scheduler().schedule(COPY_IDLE_MAX.toNanos(), () -> {
            if (own.clock().nanoTime() - open.usedNanos >= COPY_IDLE_MAX.toNanos()) {
                readers.execute(() -> close(id));
            } else {
                closeWhenIdle(id, open);
            }
        });
    }

    private void close(long id) {
        if (copies.remove(id) instanceof OpenCopy open) {
            try {
                open.checkpoint.close();
            } catch (UncheckedIOException e) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=standby_copy_not_deleted why=\"{0}\" note=\"the next start deletes it\"",
                        e.getMessage());
            }
        }
    }

    @Override
    public CompletableFuture<Bytes> readCopy(FullCopy copy, long offset) {
        return CompletableFuture.supplyAsync(() -> part(copy.id(), offset), readers);
    }

    private Bytes part(long id, long offset) {
        if (copies.get(id) instanceof OpenCopy open) {
            open.usedNanos = own.clock().nanoTime();
            long inFile = offset;
            for (Engine.CheckpointFile file : open.checkpoint.files()) {
                if (inFile < file.sizeBytes()) {
                    return Bytes.wrap(open.checkpoint.read(file, inFile, PAGE_BYTES));
                }
                inFile -= file.sizeBytes();
            }
        }
        throw new StandbyControl.Refused(
                "the member that answered does not have the full copy that was begun; the standby will begin a"
                        + " new one");
    }

    @Override
    public CompletableFuture<Identity> retire(long primaryId, Successor successor) {
        return own.current().thenCompose(store -> {
            if (primaryId != own.id() || !store.sites().own().yieldsTo(successor)) {
                return CompletableFuture.completedFuture(identity());
            }
            return own.write(new SiteChange.Retire(successor)).thenApply(_ -> identity());
        });
    }
}
