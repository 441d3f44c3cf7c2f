package io.althing.cli.migrate.live;

import com.google.protobuf.ByteString;
import io.althing.api.v1.BeginMigrationRequest;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.ReadMigrationItemsRequest;
import io.althing.api.v1.ReadMigrationItemsResponse;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.migrate.engine.ClusterCalls;
import io.althing.cli.migrate.engine.ClusterSide;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.ReplacedFiles;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.migration.Migrations;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/// The command `migrate recover`, which lists the items that a migration has overwritten or
/// deleted, or writes them into the cluster again. This class also writes the files from which the
/// command reads. When a comparison finds that an item differs, the migration appends the old item
/// to such a file before it replaces the item.
///
/// Each record is a `ReadMigrationItemsRequest` with the kind and the prefix, followed by a
/// `ReadMigrationItemsResponse` with the items, each after its length.
final class ReplacedItems extends ClusterCommand {
    private static final DateTimeFormatter MINUTE =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmm'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final Argument<Path> input =
            parameter("FILE", "a file that the follower has named in its output", Path.class);
    private final Argument<Boolean> isWriting =
            flag("--write", "write the items into the cluster; the migration must be finished");

    /// Appends items durably to the file of the current minute, and deletes the expired files.
    static Path append(Terminal terminal, Migration migration, List<MigrationItem> items) throws IOException {
        Path folder = ReplacedFiles.folder(terminal);
        // Each process has its own file, so that no record follows one that a kill has cut off.
        Path file = folder.resolve(migration.getName() + "-" + MINUTE.format(Instant.now()) + "-"
                + ProcessHandle.current().pid() + ".items");
        if (!Files.exists(file)) {
            ReplacedFiles.deleteExpired(folder);
        }
        try (var out = new FileOutputStream(file.toFile(), true)) {
            long length = Files.size(file);
            try {
                ReadMigrationItemsRequest.newBuilder()
                        .setKind(migration.getKind())
                        .setPrefix(migration.getPrefix())
                        .build()
                        .writeDelimitedTo(out);
                ReadMigrationItemsResponse.newBuilder()
                        .addAllItems(items)
                        .build()
                        .writeDelimitedTo(out);
                out.getFD().sync();
            } catch (IOException e) {
                out.getChannel().truncate(length);
                throw e;
            }
        }
        return file;
    }

    @Override
    protected void execute(Althing althing) throws IOException {
        try (InputStream in = Files.newInputStream(input.get())) {
            while (ReadMigrationItemsRequest.parseDelimitedFrom(in) instanceof ReadMigrationItemsRequest subject) {
                if (!(ReadMigrationItemsResponse.parseDelimitedFrom(in) instanceof ReadMigrationItemsResponse record)) {
                    throw CommandFailure.failed(input + " ends with items that were never replaced");
                }
                if (isWriting.get()) {
                    write(althing.migrations(), subject, record.getItemsList());
                }
                record.getItemsList().forEach(this::print);
            }
        }
    }

    private void print(MigrationItem item) {
        String name = Items.shown(item.getName());
        boolean isWritten = isWriting.get() && item.getHold() == MigrationItem.Hold.FREE;
        String line = isWritten ? "wrote " + name : "left out " + name + ", because a lease or a session held it";
        commonOptions.print(isWriting.get() ? line : name, Json.of("name", name).with("written", isWritten));
    }

    /// Writes through a migration of its own, because only that can write every kind of item.
    private static void write(Migrations calls, ReadMigrationItemsRequest subject, List<MigrationItem> items) {
        Migration own = calls.begin(BeginMigrationRequest.newBuilder()
                        .setName("recover")
                        .setKind(subject.getKind())
                        .setPrefix(subject.getPrefix())
                        .build())
                .await();
        try {
            List<ByteString> left = new ClusterSide(ClusterCalls.of(calls), () -> own)
                    .write(
                            items.stream()
                                    .filter(item -> item.getHold() == MigrationItem.Hold.FREE)
                                    .map(item -> item.toBuilder().clearVersion().build())
                                    .sorted(Items.WRITE_ORDER)
                                    .toList(),
                            0);
            if (!left.isEmpty()) {
                throw CommandFailure.failed(
                        Items.shown(left.getFirst()) + " cannot be written: create its parent first");
            }
        } finally {
            FinishCommand.finish(calls, own.getName(), true);
        }
    }
}
