package io.althing.server.ctl;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.ProgressLine;
import io.althing.client.Althing;
import io.althing.client.admin.Snapshot;
import io.althing.protocol.etcd.snapshot.EncryptedSnapshot;
import io.althing.protocol.etcd.snapshot.SnapshotFile;
import io.althing.protocol.etcd.snapshot.SnapshotSummary;
import io.althing.store.engine.DurableFiles;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// The command `snapshot save`. It downloads a snapshot from one member into a temporary file, and
/// renames the file once it is complete and its hash is correct.
final class SnapshotSaveCommand extends CtlCommand {
    private final Argument<Path> file = parameter("FILE", "", Path.class);

    @Override
    public Integer call() {
        if (commonOptions.hasEndpoints() && commonOptions.addresses().size() != 1) {
            throw CommandFailure.misused("a snapshot is taken from one member: give one endpoint, not "
                    + String.join(",", commonOptions.addresses()));
        }
        try (Althing althing = commonOptions.connectToFirst()) {
            save(althing);
        } catch (IOException e) {
            throw CommandFailure.failed(FileErrors.explain(e));
        }
        return 0;
    }

    private void save(Althing althing) throws IOException {
        Path part = file.get().resolveSibling(file.get().getFileName() + ".part");
        try {
            receive(althing, part);
            SnapshotFile.verify(part);
            DurableFiles.move(part, file.get().toAbsolutePath());
        } finally {
            Files.deleteIfExists(part);
        }
        if (EncryptedSnapshot.isEncrypted(file.get())) {
            EncryptedSnapshot snapshot = EncryptedSnapshot.of(file.get());
            print(snapshot.revision(), Files.size(file.get()), snapshot.masterKey());
        } else {
            SnapshotSummary summary = SnapshotSummary.of(file.get());
            print(summary.revision(), summary.totalBytes(), "");
        }
    }

    /// @param masterKey empty if the snapshot is not encrypted
    private void print(long revision, long sizeBytes, String masterKey) {
        commonOptions.print(
                "saved " + file + ": revision " + revision + ", " + ByteSize.of(sizeBytes)
                        + (masterKey.isEmpty()
                                ? ", not encrypted, because the member has no master key"
                                : ", encrypted with the master key " + masterKey),
                Json.of("file", file.get().toString())
                        .with("revision", revision)
                        .with("totalSize", sizeBytes)
                        .with("masterKey", masterKey));
    }

    private void receive(Althing althing, Path part) throws IOException {
        Files.deleteIfExists(part);
        try (FileChannel channel = FileChannel.open(
                        part,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
                OutputStream out = Channels.newOutputStream(channel);
                Snapshot snapshot = althing.maintenance().snapshot();
                ProgressLine progressLine = new ProgressLine(commonOptions.terminal(), "saving")) {
            snapshot.writeTo(out, remaining -> {
                long done = part.toFile().length();
                progressLine.at(done, done + remaining, ByteSize.of(done) + " of " + ByteSize.of(done + remaining));
            });
            channel.force(true);
        }
    }
}
