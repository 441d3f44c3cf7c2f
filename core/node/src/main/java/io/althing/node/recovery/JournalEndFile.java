package io.althing.node.recovery;

import io.althing.journal.Journal;
import io.althing.journal.JournalEnd;
import io.althing.journal.JournalWriteError;
import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import io.althing.node.CorruptDataException;
import io.althing.node.environment.SerialScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Records in the file `journal-end` how far the journal has been synced. A start compares the
/// journal with this file. Without it, a damaged last write would look like a write that a crash
/// has interrupted, and a truncated or older journal would look intact.
///
/// The file follows the journal on a thread of its own, so that no write waits for it. It is never
/// ahead of the journal, so a crash alone never looks like damage. Version 1.0 ignores the file,
/// and only appends to the journal, so the recorded place stays true while that version runs.
///
/// The file has two copies of its content in separate pages. They are synced one after the other,
/// so a loss of power leaves at least one copy intact. A copy consists of the id of the data
/// directory, a [JournalEnd] and a checksum.
public final class JournalEndFile {
    static final String NAME = "journal-end";

    /// The pause between two updates. It leaves time for slow syncs within the promised second.
    private static final long INTERVAL_NANOS = 400_000_000L;

    private static final int SECOND_COPY_AT = 4 << 10;
    private static final int COPY_BYTES = 5 * Long.BYTES + Integer.BYTES;

    private final Path path;
    private final DiskFile file;
    private final UUID directoryId;
    private final Journal journal;
    private JournalEnd recorded;

    /// Replaces the file by one with the current end of the journal.
    public JournalEndFile(Disk disk, DataDirectory directory, Journal journal) {
        this.path = directory.root().resolve(NAME);
        this.directoryId = directory.identity().directory();
        this.journal = journal;
        this.recorded = journal.syncedEnd();
        try {
            ByteBuffer content = ByteBuffer.allocate(SECOND_COPY_AT + COPY_BYTES);
            content.put(0, encode(recorded)).put(SECOND_COPY_AT, encode(recorded));
            DataDirectory.replace(disk, path, content.array());
            this.file = disk.open(path, Disk.Open.EXISTING);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /// Returns the recorded end of a directory's journal. Returns null if there is no file, or if
    /// the file is left over from another member, because version 1.0 does not move it away.
    ///
    /// @throws CorruptDataException if both copies are damaged. Whatever has destroyed them may
    ///     also have cut the journal, which was written at the same time
    static @Nullable JournalEnd read(Disk disk, DataDirectory directory) throws IOException, CorruptDataException {
        Path path = directory.root().resolve(NAME);
        if (!disk.exists(path)) {
            return null;
        }
        try (DiskFile in = disk.open(path, Disk.Open.READ)) {
            // The first copy is written first, so it is never the older one.
            for (int at = 0; at <= SECOND_COPY_AT; at += SECOND_COPY_AT) {
                ByteBuffer copy = ByteBuffer.allocate(COPY_BYTES);
                in.read(copy, at);
                if (copy.getInt(COPY_BYTES - Integer.BYTES) == checksum(copy.rewind())) {
                    return new UUID(copy.getLong(), copy.getLong())
                                    .equals(directory.identity().directory())
                            ? new JournalEnd(copy.getLong(), copy.getLong(), copy.getLong())
                            : null;
                }
            }
        }
        throw new CorruptDataException(path + " is damaged, so it is unknown whether the journal is complete");
    }

    /// Updates the file from now on, until the scheduler is closed. Call [#close] on that scheduler.
    public void follow(SerialScheduler scheduler) {
        scheduler.schedule(INTERVAL_NANOS, () -> {
            update();
            follow(scheduler);
        });
    }

    private void update() {
        JournalEnd end = journal.syncedEnd();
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
    public void close() {
        try (var _ = file) {
            update();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private JournalWriteError failure(IOException cause) {
        return new JournalWriteError("cannot write " + path + ": " + cause.getMessage(), cause);
    }

    private byte[] encode(JournalEnd end) {
        ByteBuffer copy = ByteBuffer.allocate(COPY_BYTES)
                .putLong(directoryId.getMostSignificantBits())
                .putLong(directoryId.getLeastSignificantBits())
                .putLong(end.segment())
                .putLong(end.offset())
                .putLong(end.lastIndex());
        return copy.putInt(checksum(copy)).array();
    }

    private static int checksum(ByteBuffer copy) {
        var crc = new CRC32C();
        crc.update(copy.slice(0, COPY_BYTES - Integer.BYTES));
        return (int) crc.getValue();
    }
}
