package io.althing.node.recovery;

import io.althing.journal.JournalWriteError;
import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import io.althing.node.environment.RunPromise;
import io.althing.raft.log.LogPosition;
import io.althing.raft.membership.MemberId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.CRC32C;

/// The file `promises`, which keeps the state of a [PromiseCheck] across restarts. Thread-safe.
///
/// The file has two pages, each with a sequence number and a checksum. A write replaces the older
/// page in place, so it needs no free space, and a loss of power leaves the other page intact.
///
/// A missing or damaged file is no reason to refuse a start. The member then cannot prove that its
/// data directory is current, and treats it as an old copy: it does not vote until it has caught up
/// with the others. Versions before 1.2 ignore the file.
final class PromiseFile {
    static final String NAME = "promises";

    /// How many peers fit into a page beside a full [RunHistory].
    static final int PEERS_MAX = 48;

    private static final int PAGE_BYTES = 4 << 10;
    private static final int CHECKSUM_AT = PAGE_BYTES - Integer.BYTES;

    /// What the file stores.
    ///
    /// @param peers the latest promise that this member knows of each peer
    /// @param hasStopped whether the member has stopped because it may have the last copy of writes
    record Content(RunHistory own, SortedMap<MemberId, RunPromise> peers, boolean hasStopped) {
        Content {
            peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
        }
    }

    private final Path path;
    private final UUID directoryId;
    private final DiskFile file;
    private Content written;
    private long sequence;

    /// Replaces the file by one with this content. It is durable when this returns.
    PromiseFile(Disk disk, DataDirectory directory, Content content) {
        this.path = directory.root().resolve(NAME);
        this.directoryId = directory.identity().directory();
        this.written = content;
        try {
            byte[] page = encode(content);
            DataDirectory.replace(
                    disk,
                    path,
                    ByteBuffer.allocate(2 * PAGE_BYTES).put(page).put(page).array());
            this.file = disk.open(path, Disk.Open.EXISTING);
        } catch (IOException e) {
            throw failure("write", path, e);
        }
    }

    /// Returns the newest intact page. The content is empty if there is none, or if the file is left
    /// over from another member.
    static Content read(Disk disk, DataDirectory directory) {
        Path path = directory.root().resolve(NAME);
        var newest = new Content(RunHistory.EMPTY, new TreeMap<>(), false);
        if (!disk.exists(path)) {
            return newest;
        }
        try (DiskFile in = disk.open(path, Disk.Open.READ)) {
            long newestSequence = -1;
            for (int at = 0; at <= PAGE_BYTES; at += PAGE_BYTES) {
                ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
                in.read(page, at);
                boolean isUsable = page.getInt(CHECKSUM_AT) == checksum(page.rewind())
                        && new UUID(page.getLong(), page.getLong())
                                .equals(directory.identity().directory());
                long pageSequence = page.getLong();
                if (isUsable && pageSequence > newestSequence) {
                    newestSequence = pageSequence;
                    newest = decode(page);
                }
            }
            return newest;
        } catch (IOException e) {
            throw failure("read", path, e);
        }
    }

    /// Writes and syncs the content, unless the file has it already. The record of a stop is final.
    synchronized void write(Content content) {
        if (content.equals(written) || written.hasStopped()) {
            return;
        }
        sequence++;
        try {
            file.write(ByteBuffer.wrap(encode(content)), sequence % 2 * PAGE_BYTES);
            file.sync();
        } catch (IOException e) {
            throw failure("write", path, e);
        }
        written = content;
    }

    /// Writes the content for the last time, and closes the file.
    synchronized void close(Content content) {
        try (var _ = file) {
            write(content);
        } catch (IOException e) {
            throw failure("write", path, e);
        }
    }

    private static JournalWriteError failure(String action, Path path, IOException cause) {
        return new JournalWriteError("cannot " + action + " " + path + ": " + cause.getMessage(), cause);
    }

    private byte[] encode(Content content) {
        RunHistory own = content.own();
        ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES)
                .putLong(directoryId.getMostSignificantBits())
                .putLong(directoryId.getLeastSignificantBits())
                .putLong(sequence)
                .put((byte) own.runs().size());
        for (RunHistory.Run run : own.runs()) {
            page.put(run.start().encode())
                    .putLong(run.logEnd().term())
                    .putLong(run.logEnd().index());
        }
        page.put((byte) (own.isAbstaining() ? 1 : 0))
                .putLong(own.rejoinedAt().term())
                .putLong(own.rejoinedAt().index())
                .putLong(own.electedTerm())
                .put((byte) content.peers().size());
        content.peers().forEach((peer, promise) -> page.putLong(peer.value()).put(promise.encode()));
        page.put((byte) (content.hasStopped() ? 1 : 0));
        return page.putInt(CHECKSUM_AT, checksum(page)).array();
    }

    private static Content decode(ByteBuffer page) {
        var runs = new ArrayList<RunHistory.Run>();
        for (int left = page.get(); left > 0; left--) {
            runs.add(new RunHistory.Run(RunPromise.decode(page), new LogPosition(page.getLong(), page.getLong())));
        }
        var own =
                new RunHistory(runs, page.get() != 0, new LogPosition(page.getLong(), page.getLong()), page.getLong());
        var peers = new TreeMap<MemberId, RunPromise>();
        for (int left = page.get(); left > 0; left--) {
            peers.put(new MemberId(page.getLong()), RunPromise.decode(page));
        }
        return new Content(own, peers, page.get() != 0);
    }

    private static int checksum(ByteBuffer page) {
        var crc = new CRC32C();
        crc.update(page.slice(0, CHECKSUM_AT));
        return (int) crc.getValue();
    }
}
