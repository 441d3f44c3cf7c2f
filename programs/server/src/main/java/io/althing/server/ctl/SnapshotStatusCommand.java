package io.althing.server.ctl;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.Yaml;
import io.althing.node.encryption.FileCipher;
import io.althing.protocol.etcd.snapshot.EncryptedSnapshot;
import io.althing.protocol.etcd.snapshot.SnapshotFile;
import io.althing.protocol.etcd.snapshot.SnapshotSummary;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/// The command `snapshot status`. It prints the same values about a snapshot file as etcdctl, in
/// the same formats. Files from etcd before 3.6 have no version.
final class SnapshotStatusCommand extends ArgumentGroup implements Callable<Integer> {
    private final Terminal terminal;
    private final Argument<Path> file = parameter("FILE", "", Path.class);
    private final Argument<String> form = option(
            "-w,--write-out,-o,--output",
            "simple|table|json|yaml",
            "output format; simple by default, human is an alias of it",
            "simple");
    private final Argument<String> secretKeys = option(
            "--" + KeyFlags.SECRET_KEYS.name(), KeyFlags.SECRET_KEYS.label(), KeyFlags.SECRET_KEYS.description());
    private final Argument<Boolean> acceptsUnencrypted =
            flag("--" + KeyFlags.ALLOW_UNENCRYPTED.name(), KeyFlags.ALLOW_UNENCRYPTED.description());

    SnapshotStatusCommand(Terminal terminal) {
        this.terminal = terminal;
        secretKeys.set(terminal.variable(KeyFlags.SECRET_KEYS.variable()));
    }

    @Override
    public void declare(Arguments arguments) {
        arguments.name("status", "Verify a snapshot of Althing or etcd, and show its revision and size.");
        super.declare(arguments);
        arguments.help();
    }

    @Override
    public Integer call() {
        if (!List.of("simple", "human", "table", "json", "yaml").contains(form.get())) {
            throw CommandFailure.misused("-w is simple, table, json or yaml, not " + form.get());
        }
        SnapshotSummary summary;
        try {
            summary = verify(KeyFlags.cipher(secretKeys.get(), acceptsUnencrypted.get()));
        } catch (IOException e) {
            throw CommandFailure.failed(FileErrors.explain(e));
        }
        terminal.out()
                .println(
                        switch (form.get()) {
                            case "json" -> json(summary).toString();
                            case "yaml" -> Yaml.of(json(summary));
                            case "table" -> table(summary);
                            default ->
                                cells(summary).stream()
                                        .filter(cell -> !cell.isEmpty())
                                        .collect(Collectors.joining(", "));
                        });
        return 0;
    }

    private SnapshotSummary verify(FileCipher cipher) throws IOException {
        if (!EncryptedSnapshot.isEncrypted(file.get())) {
            cipher.checkUnencrypted(file.get().toString());
            SnapshotSummary summary = SnapshotSummary.of(file.get());
            if (SnapshotFile.hasHash(file.get())) {
                SnapshotFile.verify(file.get());
            }
            return summary;
        }
        try (TemporaryFolder folder = TemporaryFolder.create("althing-snapshot")) {
            Path decrypted = folder.path().resolve("snapshot.db");
            EncryptedSnapshot.of(file.get()).decrypt(cipher, decrypted);
            return SnapshotSummary.of(decrypted);
        }
    }

    private static Json json(SnapshotSummary summary) {
        Json json = Json.of("hash", Integer.toUnsignedLong(summary.hash()))
                .with("revision", summary.revision())
                .with("totalKey", summary.totalKeys())
                .with("totalSize", summary.totalBytes());
        if (!summary.version().isEmpty()) {
            json.with("version", summary.version());
        }
        return json;
    }

    private static List<String> cells(SnapshotSummary summary) {
        return List.of(
                Integer.toHexString(summary.hash()),
                String.valueOf(summary.revision()),
                String.valueOf(summary.totalKeys()),
                ByteSize.of(summary.totalBytes()),
                summary.version());
    }

    private static String table(SnapshotSummary summary) {
        List<String> titles = List.of("HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE", "VERSION");
        List<String> cells = cells(summary);
        StringBuilder line = new StringBuilder("+");
        StringBuilder head = new StringBuilder("|");
        StringBuilder row = new StringBuilder("|");
        for (int i = 0; i < cells.size(); i++) {
            int width = Math.max(titles.get(i).length(), cells.get(i).length());
            line.append("-".repeat(width + 2)).append("+");
            int left = (width - titles.get(i).length()) / 2;
            head.append(" ".repeat(left + 1))
                    .append(titles.get(i))
                    .append(" ".repeat(width - left - titles.get(i).length() + 1))
                    .append("|");
            row.append(" ".repeat(width - cells.get(i).length() + 1))
                    .append(cells.get(i))
                    .append(" |");
        }
        return line + "\n" + head + "\n" + line + "\n" + row + "\n" + line;
    }
}
