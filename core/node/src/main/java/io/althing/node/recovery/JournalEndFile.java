package io.althing.node.recovery;

import io.althing.journal.Journal;
import io.althing.journal.JournalEnd;
import io.althing.journal.JournalWriteError;
import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import io.althing.node.CorruptDataException;
import io.althing.node.environment.SerialScheduler;
import io.althing.raft.Raft.RaftStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Records in the file `journal-end` how far the journal has been synced. A start compares the
/// journal with this file. Without it, a damaged last write would look like a write that a crash
/// has interrupted, and a truncated or older journal would look intact.
///
/// The file also records how far the synced entries are committed. That matters if the other
/// members were restored to older data, so that the leader lacks committed entries. A member that
/// had forgotten its commit index in a crash would let that leader overwrite the last copy of those
/// entries.
///
/// The file follows the journal on a thread of its own, so that no write waits for it. It is never
/// ahead of the journal, so a crash alone never looks like damage. Version 1.0 ignores the file,
/// and only appends to the journal, so the recorded place stays true while that version runs.
///
/// The file has two copies of its content in separate pages. They are synced one after the other,
/// so a loss of power leaves at least one copy intact. A copy consists of the id of the data
/// directory, a [JournalEnd], the committed index and a checksum.
public final class JournalEndFile {
    static final String NAME = "journal-end";

    /// The pause between two updates. It leaves time for slow syncs within the promised second.
    private static final long INTERVAL_NANOS = 400_000_000L;

    private static final int SECOND_COPY_AT = 4 << 10;
    private static final int COPY_BYTES = 6 * Long.BYTES + Integer.BYTES;

    /// @param end null if nothing is recorded
    record Content(@Nullable JournalEnd end, long committedIndex) {}

    private final Path path;
    private final DiskFile file;
    private final UUID directoryId;
    private final Journal journal;
    private Content recorded;

    /// Replaces the file by one with the current end of the journal.
    public JournalEndFile(Disk disk, DataDirectory directory, Journal journal) throws CorruptDataException {
        this.path = directory.root().resolve(NAME);
        this.directoryId = directory.identity().directory();
        this.journal = journal;
        try {
            this.recorded =
                    new Content(journal.syncedEnd(), read(disk, directory).committedIndex());
            ByteBuffer content = ByteBuffer.allocate(SECOND_COPY_AT + COPY_BYTES);
            content.put(0, encode(recorded)).put(SECOND_COPY_AT, encode(recorded));
            DataDirectory.replace(disk, path, content.array());
            this.file = disk.open(path, Disk.Open.EXISTING);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /// Returns the committed index that was recorded before this start. Call this before [#follow].
    public long committedIndex() {
        return recorded.committedIndex();
    }

    /// Returns the content of a directory's file. It is empty if there is no file, or if
    /// the file is left over from another member, because version 1.0 does not move it away.
    ///
    /// @throws CorruptDataException if both copies are damaged. Whatever has destroyed them may
    ///     also have cut the journal, which was written at the same time
    static Content read(Disk disk, DataDirectory directory) throws IOException, CorruptDataException {
        Path path = directory.root().resolve(NAME);
        if (!disk.exists(path)) {
            return new Content(null, 0);
        }
        try (DiskFile in = disk.open(path, Disk.Open.READ)) {
            // The first copy is written first, so it is never the older one.
            for (int at = 0; at <= SECOND_COPY_AT; at += SECOND_COPY_AT) {
                ByteBuffer copy = ByteBuffer.allocate(COPY_BYTES);
                in.read(copy, at);
                if (copy.getInt(COPY_BYTES - Integer.BYTES) == checksum(copy.rewind())) {
                    return new UUID(copy.getLong(), copy.getLong())
                                    .equals(directory.identity().directory())
                            ? new Content(
                                    new JournalEnd(copy.getLong(), copy.getLong(), copy.getLong()), copy.getLong())
                            : new Content(null, 0);
                }
            }
        }
        throw new CorruptDataException(path + " is damaged, so it is unknown whether the journal is complete");
    }

    /// Updates the file from now on, until the scheduler is closed. Call [#close] on that scheduler.
    public void follow(SerialScheduler scheduler, Supplier<RaftStatus> status) {
        scheduler.schedule(INTERVAL_NANOS, () -> {
            update(status.get());
            follow(scheduler, status);
        });
    }

    private void update(RaftStatus status) {
        long committedIndex = Math.min(status.commitIndex(), status.durableIndex());
        var end = new Content(journal.syncedEnd(), Math.max(committedIndex, recorded.committedIndex()));
        if (end.equals(recorded)) {
            return;
        }
        try {
            for (int at = 0; at <= SECOND_COPY_AT; at += SECOND_COPY_AT) {
                file.write(ByteBuffer.wrap(encode(end)), at);
                file.sync();
            }
        } catch (IOException e) {
            throw failure(e);
        }
        recorded = end;
    }

    /// Updates the file for the last time, and closes it.
    public void close(RaftStatus status) {
        try (var _ = file) {
            update(status);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private JournalWriteError failure(IOException cause) {
        return new JournalWriteError("cannot write " + path + ": " + cause.getMessage(), cause);
    }

    private byte[] encode(Content content) {
        JournalEnd end = Objects.requireNonNull(content.end());
        ByteBuffer copy = ByteBuffer.allocate(COPY_BYTES)
                .putLong(directoryId.getMostSignificantBits())
                .putLong(directoryId.getLeastSignificantBits())
                .putLong(end.segment())
                .putLong(end.offset())
                .putLong(end.lastIndex())
                .putLong(content.committedIndex());
        return copy.putInt(checksum(copy)).array();
    }

    private static int checksum(ByteBuffer copy) {
        var crc = new CRC32C();
        crc.update(copy.slice(0, COPY_BYTES - Integer.BYTES));
        return (int) crc.getValue();
    }
}
