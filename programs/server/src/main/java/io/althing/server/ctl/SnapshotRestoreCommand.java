package io.althing.server.ctl;

import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.ComparisonOptions;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.ProgressLine;
import io.althing.cli.terminal.Terminal;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.recovery.Quarantine;
import io.althing.node.recovery.SnapshotRestore;
import io.althing.platform.feature.Features;
import io.althing.platform.secret.StoredDataKey;
import io.althing.platform.settings.PathSetting;
import io.althing.protocol.etcd.snapshot.EncryptedSnapshot;
import io.althing.protocol.etcd.snapshot.SnapshotFile;
import io.althing.protocol.etcd.snapshot.SnapshotReader;
import io.althing.server.config.SettingsFile;
import io.althing.server.config.UsageException;
import io.althing.server.history.DirectoryHistory;
import io.althing.server.history.RestoreTarget;
import io.althing.store.Store;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.engine.DurableFiles;
import io.althing.store.engine.RocksDbDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// The command `snapshot restore`. It creates a member's data directory from a snapshot file, or
/// from a backup at a point in time. The files are written to a temporary directory, and are
/// moved when they are complete: see [RestoreTarget].
public final class SnapshotRestoreCommand {
    /// The flags that this command shares with `serve`. The restored member must be started with
    /// the same values.
    private static final List<String> SERVE_FLAGS =
            List.of("name", "initial-cluster", "initial-cluster-token", "initial-advertise-peer-urls");

    private static final List<FlagCommand.Flag> FLAGS = List.of(
            FlagCommand.Flag.of("config-file", "FILE", "take the member's flags and keys from its settings"),
            FlagCommand.Flag.of("name", "NAME", "name of the member; give `serve` the same value"),
            FlagCommand.Flag.of("data-dir", "DIR", "data directory to create"),
            FlagCommand.Flag.of("initial-cluster", "NAME=URL,...", "the members of the restored cluster"),
            FlagCommand.Flag.of("initial-cluster-token", "TOKEN", "a token that differs from the old cluster's"),
            FlagCommand.Flag.of("initial-advertise-peer-urls", "URL,...", "peer URLs of the member"),
            FlagCommand.Flag.of("bump-revision", "N", "add N to the revision; a billion by default"),
            FlagCommand.Flag.toggle("skip-hash-check", "accept a copied database file, which has no hash"),
            FlagCommand.Flag.toggle("mark-compacted", "mark earlier revisions as compacted; on with --bump-revision"),
            FlagCommand.Flag.toggle("replace", "show what the data in --data-dir has besides, and set that data aside"),
            FlagCommand.Flag.toggle("yes", "with --replace: do not ask for confirmation"));

    /// The largest value of `--bump-revision`. It equals more than a hundred years at a million
    /// writes per second.
    private static final long REVISION_BUMP_MAX = 1L << 52;

    /// The default amount by which a restore raises the revision. It should exceed the number of
    /// revisions written since the backup, and equals eleven days at a thousand writes per second.
    /// The example in etcd's manual uses the same value.
    public static final long DEFAULT_REVISION_BUMP = 1_000_000_000;

    private final FileCommands.ServeFlagParser serveFlagParser;
    private final Terminal terminal;

    /// The result of a restore.
    ///
    /// @param summary the text for the operator
    record Restored(PointInTimeSnapshot source, String summary) {}

    SnapshotRestoreCommand(FileCommands.ServeFlagParser serveFlagParser, Terminal terminal) {
        this.serveFlagParser = serveFlagParser;
        this.terminal = terminal;
    }

    static CommandLine of(FileCommands.ServeFlagParser serveFlagParser, Terminal terminal) {
        List<FlagCommand.Flag> flags = new ArrayList<>(FLAGS);
        flags.addAll(PointInTimeSnapshot.POINT_FLAGS);
        flags.addAll(BackupSource.FLAGS_WITH_KEYS);
        return FlagCommand.of(
                terminal,
                "restore",
                "Create the data directory of a member of a new cluster from a snapshot or a backup (--from). Run it"
                        + " once for each member.",
                "[FILE]",
                flags,
                new SnapshotRestoreCommand(serveFlagParser, terminal)::run);
    }

    private String run(FlagValues flagValues) throws IOException, MemberStartException {
        return restore(withConfigFile(flagValues)).summary();
    }

    /// Takes the flags that are not given from the member's configuration file, if there is one.
    private static FlagValues withConfigFile(FlagValues flagValues) {
        String file = flagValues.value("config-file", "");
        if (file.isEmpty()) {
            return flagValues;
        }
        Map<String, String> flags;
        try {
            flags = new TreeMap<>(SettingsFile.read(Path.of(file)));
        } catch (UsageException e) {
            throw CommandFailure.misused(String.valueOf(e.getMessage()));
        }
        if (!flags.getOrDefault("wal-dir", "").isEmpty()) {
            throw CommandFailure.misused(file + " sets wal-dir, but a restore writes the journal into the data"
                    + " directory: remove that setting");
        }
        flags.keySet().removeIf(flag -> !SERVE_FLAGS.contains(flag) && !flag.matches("data-dir|secret-keys"));
        flagValues.flags().forEach((flag, value) -> {
            String ofFile = flags.put(flag, value);
            // The backup may need another master key than the member, but the member must start on the result.
            if (ofFile != null && !ofFile.equals(value) && !flag.equals("secret-keys")) {
                throw CommandFailure.misused("--" + flag + " and " + flag + " in " + file
                        + " have different values: change the file, or omit --config-file");
            }
        });
        return new FlagValues(flagValues.plain(), flags);
    }

    Restored restore(FlagValues flagValues) throws IOException, MemberStartException {
        SnapshotReader.RestoreOptions restoreOptions = changes(flagValues);
        boolean isFromBackup = flagValues.flags().containsKey("from");
        Path file = isFromBackup ? null : file(flagValues);
        RestoreTarget target = target(flagValues);
        Path staging = target.staging();
        Path replaying = target.replaying();
        MemberOptions options = serveFlagParser.member(serveFlags(flagValues, staging));
        boolean isStore = file != null && DirectoryHistory.hasStore(file);
        boolean isEncrypted = file != null && !isStore && EncryptedSnapshot.isEncrypted(file);
        if (file != null && !isStore && !isEncrypted) {
            checkUnencrypted(file, flagValues);
        }
        createDirectory(staging);
        try {
            PointInTimeSnapshot source = file == null
                    ? replay(flagValues, replaying)
                    : new PointInTimeSnapshot(
                            isStore
                                    ? snapshotOf(file, replaying)
                                    : isEncrypted ? decrypt(file, flagValues, replaying) : file,
                            "",
                            "");
            AppliedPosition applied;
            try (ProgressLine progressLine = new ProgressLine(terminal, "restoring")) {
                applied = restore(options, SnapshotReader.content(source.file(), restoreOptions, share(progressLine)));
            }
            String masterKeys = masterKeys(staging, flagValues);
            if (target.isOccupied()) {
                replace(target.directory(), staging, flagValues);
            } else {
                target.fill();
            }
            return new Restored(source, summary(options, target.directory(), applied, source) + masterKeys);
        } finally {
            DurableFiles.delete(staging);
            if (isFromBackup || isStore || isEncrypted) {
                DurableFiles.delete(replaying);
            }
        }
    }

    private void checkUnencrypted(Path file, FlagValues flagValues) throws IOException {
        KeyFlags.cipher(flagValues).checkUnencrypted(file.toString());
        if (!flagValues.is("skip-hash-check")) {
            try (ProgressLine progressLine = new ProgressLine(terminal, "checking")) {
                SnapshotFile.verify(file, share(progressLine));
            }
        }
    }

    /// Gives up the data in `target` for the restored data, which is complete by now.
    private void replace(Path target, Path staging, FlagValues flagValues) throws IOException, MemberStartException {
        checkReplaceable(target, flagValues);
        var disk = new LocalDisk();
        if (Quarantine.hasFilesToSetAside(disk, target)) {
            var commonOptions = new CommonOptions(terminal);
            ComparisonOptions.show(
                    commonOptions,
                    target.toString(),
                    staging.toString(),
                    Map.of("work-dir", String.valueOf(staging.getParent())));
            commonOptions.confirm(
                    "give up the data in " + target + ", and keep it in a quarantine directory there",
                    flagValues.is("yes"));
            commonOptions.printNote(
                    "the old files stay in " + Quarantine.setAside(disk, target) + " until you delete them");
        }
        Quarantine.moveIn(disk, staging, target);
    }

    /// Writes a snapshot of the data in a directory into the directory `work`.
    private Path snapshotOf(Path directory, Path work) throws IOException {
        DurableFiles.delete(work);
        createDirectory(work);
        return DirectoryHistory.read(
                directory,
                work.resolve("store"),
                serveFlagParser::member,
                store -> PointInTimeSnapshot.write(store, work));
    }

    /// Decrypts a snapshot into the directory `work`, and returns the decrypted file.
    private Path decrypt(Path file, FlagValues flagValues, Path work) throws IOException {
        DurableFiles.delete(work);
        createDirectory(work);
        Path decrypted = work.resolve("snapshot.db");
        try (DirectoryProgress _ = new DirectoryProgress(terminal, "decrypting", work)) {
            EncryptedSnapshot.of(file).decrypt(KeyFlags.cipher(flagValues), decrypted);
        }
        return decrypted;
    }

    /// Returns a line that names the master keys which the restored members need; empty if they
    /// need none.
    private static String masterKeys(Path directory, FlagValues flagValues) throws IOException {
        List<String> names;
        try (Store store =
                Store.open(new RocksDbDirectory(directory.resolve("store")).open(), Features.stateMachines())) {
            names = Features.dataKeys(store).stream()
                    .map(StoredDataKey::masterKey)
                    .distinct()
                    .sorted()
                    .toList();
        }
        if (names.isEmpty()) {
            return KeyFlags.setting(flagValues).isEmpty()
                    ? ""
                    : "\nStart each member with --secret-keys, so that its backups and snapshots are encrypted.";
        }
        return "\nThe data contains encrypted secrets. Start each member with --secret-keys and the master key "
                + String.join(" and ", names) + ".";
    }

    /// Parses `--bump-revision` and `--mark-compacted`. With the defaults, no revision that a
    /// client may have seen is used again, and clients that cache by revision have to reload.
    private static SnapshotReader.RestoreOptions changes(FlagValues flagValues) {
        long bump = flagValues.flags().containsKey("bump-revision")
                ? flagValues.number("bump-revision", REVISION_BUMP_MAX)
                : DEFAULT_REVISION_BUMP;
        boolean isCompacted =
                flagValues.flags().containsKey("mark-compacted") ? flagValues.is("mark-compacted") : bump > 0;
        if (bump > 0 != isCompacted) {
            throw CommandFailure.misused(
                    "--bump-revision and --mark-compacted must be used together: otherwise clients could see a "
                            + "revision twice, or miss changes in their caches");
        }
        return new SnapshotReader.RestoreOptions(bump, isCompacted);
    }

    private static Path file(FlagValues flagValues) {
        for (String flag : PointInTimeSnapshot.FLAGS) {
            if (flagValues.flags().containsKey(flag)) {
                throw CommandFailure.misused("--" + flag + " applies to backups, not to a snapshot file: give"
                        + " --from with the location of the backup instead of a file");
            }
        }
        return Path.of(flagValues.only("file"));
    }

    private PointInTimeSnapshot replay(FlagValues flagValues, Path replaying) throws IOException {
        if (!flagValues.plain().isEmpty()) {
            throw CommandFailure.misused("--from and the file "
                    + flagValues.plain().getFirst() + " cannot be given together: choose one source");
        }
        if (flagValues.is("skip-hash-check")) {
            throw CommandFailure.misused("--skip-hash-check is for a file: the hashes of a backup are always checked");
        }
        // Deleting is safe: this process has created the .restoring directory, so no other restore is running here.
        DurableFiles.delete(replaying);
        createDirectory(replaying);
        try (DirectoryProgress _ = new DirectoryProgress(terminal, "replaying", replaying)) {
            return PointInTimeSnapshot.of(flagValues, replaying);
        }
    }

    private static String summary(
            MemberOptions options, Path target, AppliedPosition applied, PointInTimeSnapshot source) {
        String restored = String.format(
                "restored member %s into %s: revision %d, state %x at %d/%d%n",
                options.name(), target, applied.revision(), applied.stateHash(), applied.term(), applied.index());
        return source.description().isEmpty()
                ? restored + "Restore every member from this file, then start each with the flags of its restore."
                : restored + source.description() + "\nRestore every member with " + source.repeatFlags()
                        + ", then start each with the flags of its restore.";
    }

    private static Path dataDirectory(String value) {
        try {
            return PathSetting.parse(value);
        } catch (IllegalArgumentException e) {
            throw CommandFailure.misused("--data-dir " + e.getMessage());
        }
    }

    /// Returns the data directory to create. Fails if it has content that may not be replaced.
    private RestoreTarget target(FlagValues flagValues) throws IOException, MemberStartException {
        String directory = flagValues.value("data-dir", "");
        Path target = directory.isEmpty()
                ? serveFlagParser
                        .member(serveFlags(flagValues, null))
                        .storage()
                        .directory()
                        .toAbsolutePath()
                : dataDirectory(directory).toAbsolutePath();
        target = target.normalize();
        if (target.getFileName() == null) {
            throw CommandFailure.misused("--data-dir cannot be " + target);
        }
        var checked = RestoreTarget.of(target);
        if (checked.isOccupied()) {
            checkReplaceable(target, flagValues);
        }
        return checked;
    }

    private static void checkReplaceable(Path target, FlagValues flagValues) throws IOException, MemberStartException {
        boolean isOfMember = Files.exists(target.resolve("lock")) || Files.exists(target.resolve("identity"));
        if (!isOfMember || !flagValues.is("replace")) {
            throw CommandFailure.failed("data directory " + target + " exists and is not empty: give another"
                    + " --data-dir, or move it away" + (isOfMember ? ", or add --replace" : ""));
        }
        Quarantine.checkStopped(new LocalDisk(), target);
    }

    private static List<String> serveFlags(FlagValues flagValues, @Nullable Path directory) {
        List<String> flags = new ArrayList<>();
        for (String flag : SERVE_FLAGS) {
            if (flagValues.flags().containsKey(flag)) {
                flags.add("--" + flag);
                flags.add(flagValues.value(flag, ""));
            }
        }
        if (directory != null) {
            flags.add("--data-dir");
            flags.add(directory.toString());
        }
        return flags;
    }

    private static SnapshotReader.ReadProgress share(ProgressLine progressLine) {
        return (done, total) -> progressLine.at(done, total, ByteSize.of(done) + " of " + ByteSize.of(total));
    }

    private static AppliedPosition restore(MemberOptions options, SnapshotRestore.Content content)
            throws MemberStartException, IOException {
        return SnapshotRestore.restore(
                options,
                new LocalDisk(),
                new RocksDbDirectory(options.storage().directory().resolve("store")),
                new SecureRandom(),
                content);
    }

    private static void createDirectory(Path staging) throws IOException {
        if (Files.exists(staging)) {
            throw CommandFailure.failed(staging + " exists: another restore is running, or one was interrupted;"
                    + " delete it if none is, and try again");
        }
        Path parent = staging.getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        Files.createDirectory(
                staging, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
}
