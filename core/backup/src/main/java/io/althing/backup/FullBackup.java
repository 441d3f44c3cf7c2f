package io.althing.backup;

import io.althing.backup.storage.ReadAhead;
import io.althing.node.CommittedLog;
import io.althing.store.engine.Engine;
import io.althing.store.engine.EngineDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Writes and reads full backups. A full backup is the store's files, concatenated and then split
/// into parts.
final class FullBackup {
    private static final int PART_BYTES = 8 << 20;
    private static final int READ_BYTES = 1 << 20;

    private FullBackup() {}

    /// Writes a full backup, which is complete when this method returns. After a failure, it tries
    /// to delete the parts that it has written.
    ///
    /// @param fingerprint null if the log no longer has the last entry of the copy
    /// @param isStopped is checked before each part; if it returns true, this method throws a
    ///     [CancellationException]
    /// @param written is called with the size in bytes of each written object
    static void write(
            Backup backup,
            FullBackupName name,
            CommittedLog.StoreCopy storeCopy,
            @Nullable LogFingerprint fingerprint,
            BooleanSupplier isStopped,
            LongConsumer written)
            throws IOException {
        List<BackupManifest.Part> parts = new ArrayList<>();
        int begun = 0;
        try {
            PartReader partReader = new PartReader(storeCopy.checkpoint());
            for (byte[] part = partReader.next(); part.length > 0; part = partReader.next()) {
                if (isStopped.getAsBoolean()) {
                    throw new CancellationException("the member stops");
                }
                byte[] stored = backup.write(name.part(begun++), part);
                parts.add(BackupManifest.Part.of(stored));
                written.accept(stored.length);
            }
            if (fingerprint != null) {
                written.accept(backup.write(name.fingerprint(), fingerprint.encode()).length);
            }
            List<BackupManifest.File> files = storeCopy.checkpoint().files().stream()
                    .map(file -> new BackupManifest.File(file.name(), file.sizeBytes()))
                    .toList();
            byte[] manifest = new BackupManifest(
                            backup.clusterId(),
                            name,
                            storeCopy.applied().term(),
                            storeCopy.applied().stateHash(),
                            files,
                            parts)
                    .encode();
            written.accept(backup.write(name.manifest(), manifest).length);
        } catch (IOException | RuntimeException e) {
            deletePartial(backup, name, begun, e);
            throw e;
        }
    }

    private static void deletePartial(Backup backup, FullBackupName name, int parts, Exception cause) {
        try {
            backup.delete(name.manifest());
            backup.delete(name.fingerprint());
            for (int number = 0; number < parts; number++) {
                backup.delete(name.part(number));
            }
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    /// Restores a full backup into an empty engine directory.
    static void read(Backup backup, BackupManifest backupManifest, EngineDirectory directory) throws IOException {
        try (EngineDirectory.Staging staging = directory.stage();
                ReadAhead<byte[]> parts =
                        new ReadAhead<>(backupManifest.parts().size(), number -> backup.read(backupManifest, number))) {
            int file = 0;
            long offset = 0;
            long received = 0;
            for (int number = 0; number < backupManifest.parts().size(); number++) {
                byte[] part = parts.next();
                received += part.length;
                for (int from = 0; from < part.length; ) {
                    while (file < backupManifest.files().size()
                            && offset == backupManifest.files().get(file).sizeBytes()) {
                        file++;
                        offset = 0;
                    }
                    if (file == backupManifest.files().size()) {
                        throw inconsistent(backup, backupManifest);
                    }
                    BackupManifest.File into = backupManifest.files().get(file);
                    int length = (int) Math.min(part.length - from, into.sizeBytes() - offset);
                    staging.write(into.name(), offset, Arrays.copyOfRange(part, from, from + length));
                    offset += length;
                    from += length;
                }
            }
            long bytes = backupManifest.files().stream()
                    .mapToLong(BackupManifest.File::sizeBytes)
                    .sum();
            if (bytes != received) {
                throw inconsistent(backup, backupManifest);
            }
            staging.promote();
        }
    }

    private static BackupException inconsistent(Backup backup, BackupManifest backupManifest) {
        return new BackupException(backup.describe(backupManifest.name().manifest())
                + " is inconsistent: its parts and its files have different total sizes");
    }

    /// Splits files into parts of equal size, regardless of file boundaries.
    private static final class PartReader {
        private final Engine.Checkpoint checkpoint;
        private final List<Engine.CheckpointFile> files;
        private int file;
        private long offset;

        PartReader(Engine.Checkpoint checkpoint) {
            this.checkpoint = checkpoint;
            this.files = checkpoint.files();
        }

        /// Returns the next part, or an empty array after the last one.
        byte[] next() throws IOException {
            byte[] part = new byte[PART_BYTES];
            int filled = 0;
            while (filled < part.length && file < files.size()) {
                Engine.CheckpointFile from = files.get(file);
                int wanted = (int) Math.min(Math.min(READ_BYTES, part.length - filled), from.sizeBytes() - offset);
                byte[] read = checkpoint.read(from, offset, wanted);
                if (read.length < wanted) {
                    throw new IOException("file " + from.name() + " of the checkpoint became shorter");
                }
                System.arraycopy(read, 0, part, filled, read.length);
                filled += read.length;
                offset += read.length;
                if (offset == from.sizeBytes()) {
                    file++;
                    offset = 0;
                }
            }
            return filled == part.length ? part : Arrays.copyOf(part, filled);
        }
    }
}
