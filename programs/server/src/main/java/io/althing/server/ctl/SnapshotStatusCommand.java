package io.althing.server.ctl;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.HasArguments;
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
final class SnapshotStatusCommand implements Callable<Integer>, HasArguments {
    private final Terminal terminal;
    private Path file = Path.of("");

    private String form = "simple";
    private String secretKeys;
    private boolean acceptsUnencrypted;

    SnapshotStatusCommand(Terminal terminal) {
        this.terminal = terminal;
        this.secretKeys = terminal.variable(KeyFlags.SECRET_KEYS.variable());
    }

    @Override
    public void declare(Arguments arguments) {
        arguments.name("status", "Verify a snapshot of Althing or etcd, and show its revision and size.");
        arguments.parameter("FILE", "", Path.class, value -> file = value);
        arguments.option(
                "-w,--write-out,-o,--output",
                "simple|table|json|yaml",
                "output format; simple by default, human is an alias of it",
                value -> form = value);
        arguments.option(
                "--" + KeyFlags.SECRET_KEYS.name(),
                KeyFlags.SECRET_KEYS.label(),
                KeyFlags.SECRET_KEYS.description(),
                value -> secretKeys = value);
        arguments.flag(
                "--" + KeyFlags.ALLOW_UNENCRYPTED.name(),
                KeyFlags.ALLOW_UNENCRYPTED.description(),
                value -> acceptsUnencrypted = value);
        arguments.help();
    }

    @Override
    public Integer call() {
        if (!List.of("simple", "human", "table", "json", "yaml").contains(form)) {
            throw CommandFailure.misused("-w is simple, table, json or yaml, not " + form);
        }
        SnapshotSummary summary;
        try {
            summary = verify(KeyFlags.cipher(secretKeys, acceptsUnencrypted));
        } catch (IOException e) {
            throw CommandFailure.failed(FileErrors.explain(e));
        }
        terminal.out()
                .println(
                        switch (form) {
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
        if (!EncryptedSnapshot.isEncrypted(file)) {
            cipher.checkUnencrypted(file.toString());
            SnapshotSummary summary = SnapshotSummary.of(file);
            if (SnapshotFile.hasHash(file)) {
                SnapshotFile.verify(file);
            }
            return summary;
        }
        try (TemporaryFolder folder = TemporaryFolder.create("althing-snapshot")) {
            Path decrypted = folder.path().resolve("snapshot.db");
            EncryptedSnapshot.of(file).decrypt(cipher, decrypted);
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
