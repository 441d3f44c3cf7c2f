package io.althing.backup;

import io.althing.backup.storage.BackupStorage;
import io.althing.node.PrimarySource;
import io.althing.node.encryption.FileCipher;
import io.althing.node.standby.SourceHistory;
import io.althing.raft.log.LogEntry;
import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.cluster.StandbyState;
import io.althing.store.cluster.Successor;
import io.althing.store.command.SiteChange;
import io.althing.store.data.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Lets a standby follow a backup: first its newest full backup, and then each segment that the
/// primary uploads. Every object is checked as in a restore. Thread-safe.
public final class BackupPrimary implements PrimarySource {

    /// A listing begins this many segments before the last one that was read, because a new leader
    /// may upload a segment that overlaps older ones.
    private static final int SEGMENTS_RELISTED = 8;

    /// An idle standby looks for the note of another standby in one of this many reads.
    private static final int READS_PER_NOTE_CHECK = 10;

    private final BackupStorage storage;
    private final FileCipher cipher;
    private final long ownId;
    private final long chosenId;
    private final Executor thread;

    // The following fields are used only on `thread`.
    private final ArrayDeque<LogSegmentName> recent = new ArrayDeque<>();
    private @Nullable LogSegment segment;
    private @Nullable BackupManifest manifest;
    private byte[] part = {};
    private int nextPart;
    private long partOffset;
    private long idleReads;
    private @Nullable Successor promoted;

    /// Creates the source.
    ///
    /// @param ownId the id of the standby's cluster, whose own backups may be in the same storage
    /// @param chosenId the cluster that the operator has chosen; 0 for none
    /// @param thread a single thread that may block
    public BackupPrimary(BackupStorage storage, FileCipher cipher, long ownId, long chosenId, Executor thread) {
        this.storage = storage;
        this.cipher = cipher;
        this.ownId = ownId;
        this.chosenId = chosenId;
        this.thread = thread;
    }

    private interface Work<T> {
        T run() throws IOException;
    }

    private <T> CompletableFuture<T> run(Work<T> work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.run();
                    } catch (IOException e) {
                        throw new UncheckedIOException(String.valueOf(e.getMessage()), e);
                    }
                },
                thread);
    }

    /// Each listing of a bucket costs money.
    @Override
    public Duration idlePause() {
        return Duration.ofSeconds(1);
    }

    @Override
    public boolean showsLife() {
        return false;
    }

    private Backup backupOf(long primaryId) throws IOException {
        if (chosenId != 0 || primaryId != 0) {
            return new Backup(storage, chosenId != 0 ? chosenId : primaryId, cipher);
        }
        List<Backup> others = Backup.in(storage, cipher).stream()
                .filter(each -> each.clusterId() != ownId)
                .toList();
        if (others.size() != 1) {
            throw new BackupException(
                    others.isEmpty()
                            ? storage
                                    + " has no backup of another cluster: check the place, and that this"
                                    + " standby has a cluster id of its own"
                            : storage + " has backups of the clusters "
                                    + String.join(
                                            ", ",
                                            others.stream().map(Backup::cluster).toList())
                                    + ": choose one with --standby-cluster");
        }
        return others.getFirst();
    }

    @Override
    public CompletableFuture<Page> read(long primaryId, StandbyReport standby) {
        return run(() -> {
            Backup backup = backupOf(primaryId);
            return backup.clusterId() == primaryId
                    ? page(backup, standby.index())
                    : Page.withoutEntries(Identity.ofBackup(backup.clusterId(), 0, null));
        });
    }

    private Page page(Backup backup, long afterIndex) throws IOException {
        if (segment != null && segment.clusterId() != backup.clusterId()) {
            segment = null;
            idleReads = 0;
            recent.clear();
        }
        boolean isKnown =
                recent.size() == SEGMENTS_RELISTED && recent.getFirst().lastIndex() < afterIndex;
        BackupCatalog catalog = backup.catalogAfter(isKnown ? recent.getFirst() : null);
        LogSegmentName next = new SegmentIterator(catalog, afterIndex).next();
        Identity identity = Identity.ofBackup(backup.clusterId(), 0, null);
        Mark mark = markAt(backup, catalog, afterIndex, next);
        if (mark == null || (next == null && catalog.endIndex() > afterIndex)) {
            recent.clear();
            return Page.withoutEntries(identity);
        }
        if (next == null) {
            return atEnd(backup, catalog, afterIndex, mark);
        }
        LogSegment read = load(backup, next);
        List<SiteChange.Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (LogEntry entry : read.entries()) {
            if (entry.index() > afterIndex && bytes < PAGE_BYTES) {
                entries.add(PrimarySource.entryOf(entry));
                bytes += entry.sizeBytes();
            }
        }
        long lastIndex = afterIndex + entries.size();
        boolean hasHash = lastIndex == next.lastIndex() && next.revision() > 0;
        long endRevision = catalog.segments().keySet().stream()
                .mapToLong(LogSegmentName::revision)
                .max()
                .orElse(0);
        var follow = new SiteChange.Follow(
                afterIndex,
                entries,
                hasHash ? OptionalLong.of(read.stateHash()) : OptionalLong.empty(),
                new StandbyState.Progress(endRevision, 0, 0, 0));
        return new Page(identity, follow, lastIndex == catalog.endIndex(), 0, mark);
    }

    /// Returns null if the backup does not have the entry, or if `next` does not continue it.
    private @Nullable Mark markAt(Backup backup, BackupCatalog catalog, long index, @Nullable LogSegmentName next)
            throws IOException {
        for (FullBackupName full : catalog.fullBackups().descendingKeySet()) {
            if (full.index() == index) {
                BackupManifest read = backup.read(full);
                return new Mark(read.entryTerm(), 0, 0, read.stateHash());
            }
        }
        if (!(new SegmentIterator(catalog, index - 1).next() instanceof LogSegmentName name)) {
            return null;
        }
        LogSegment holding = load(backup, name);
        return next == null || load(backup, next).isOneLogWith(holding)
                ? SourceHistory.markOf(holding.entries().subList(0, (int) (index - name.firstIndex() + 1)))
                : null;
    }

    private LogSegment load(Backup backup, LogSegmentName name) throws IOException {
        if (segment == null || !segment.name().equals(name)) {
            segment = backup.read(name);
            remember(name);
        }
        return segment;
    }

    private void remember(LogSegmentName name) {
        recent.addLast(name);
        if (recent.size() > SEGMENTS_RELISTED) {
            recent.removeFirst();
        }
    }

    /// Returns the page for a standby that has all entries of the backup.
    private Page atEnd(Backup backup, BackupCatalog catalog, long afterIndex, Mark mark) throws IOException {
        if (idleReads++ % READS_PER_NOTE_CHECK == 0) {
            promoted = SuccessorNotes.newestPromoted(backup, 0);
        }
        if (recent.size() < SEGMENTS_RELISTED) {
            // Keep the next listings short, also if this member has not read these segments itself.
            recent.clear();
            catalog.segments().keySet().forEach(this::remember);
        }
        var nothing = new SiteChange.Follow(afterIndex, List.of(), OptionalLong.empty(), StandbyState.Progress.NONE);
        return new Page(Identity.ofBackup(backup.clusterId(), 0, promoted), nothing, true, 0, mark);
    }

    @Override
    public CompletableFuture<Copy> openCopy(long primaryId, StandbyReport standby) {
        return run(() -> {
            Backup backup = backupOf(primaryId);
            FullBackupName name = backup.catalog().lastFullBackup();
            if (name == null || backup.clusterId() == ownId) {
                throw new BackupException(
                        storage + " has no complete full backup of another cluster " + backup.cluster() + " yet");
            }
            BackupManifest read = backup.read(name);
            List<FullCopy.File> files = read.files().stream()
                    .map(file -> new FullCopy.File(file.name(), file.sizeBytes()))
                    .toList();
            long millis = name.time().toEpochMilli();
            return new Copy(
                    Identity.ofBackup(backup.clusterId(), name.revision(), null),
                    new FullCopy(millis, backup.clusterId(), name.index(), read.stateHash(), files));
        });
    }

    @Override
    public CompletableFuture<Bytes> readCopy(FullCopy copy, long offset) {
        return run(() -> {
            var backup = new Backup(storage, copy.clusterId(), cipher);
            if (manifest == null || !isOf(copy, manifest.name()) || offset < partOffset) {
                FullBackupName name = backup.catalog().fullBackups().keySet().stream()
                        .filter(each -> isOf(copy, each))
                        .findFirst()
                        .orElseThrow(() -> new BackupException(
                                "the full backup of entry " + copy.index() + " is no longer in " + storage));
                manifest = backup.read(name);
                part = new byte[0];
                nextPart = 0;
                partOffset = 0;
            }
            while (offset >= partOffset + part.length) {
                byte[] next = backup.read(manifest, nextPart);
                nextPart++;
                partOffset += part.length;
                part = next;
            }
            int from = (int) (offset - partOffset);
            return Bytes.wrap(Arrays.copyOfRange(part, from, Math.min(part.length, from + PAGE_BYTES)));
        });
    }

    private static boolean isOf(FullCopy copy, FullBackupName name) {
        return name.index() == copy.index() && name.time().toEpochMilli() == copy.id();
    }

    @Override
    public CompletableFuture<Identity> retire(long primaryId, Successor successor) {
        return run(() -> {
            if (primaryId == 0) {
                return Identity.ofBackup(0, 0, null);
            }
            var backup = new Backup(storage, primaryId, cipher);
            SuccessorNotes.write(backup, successor);
            return Identity.ofBackup(primaryId, 0, SuccessorNotes.newestPromoted(backup, successor.generation() + 1));
        });
    }
}
