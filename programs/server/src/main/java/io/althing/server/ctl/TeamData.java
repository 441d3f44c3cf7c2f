package io.althing.server.ctl;

import com.google.protobuf.ByteString;
import io.althing.api.mapping.Plural;
import io.althing.backup.Backup;
import io.althing.backup.RestorePlan;
import io.althing.backup.RestorePoint;
import io.althing.backup.RestoredStore;
import io.althing.backup.storage.BackupStorage;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.ReplacedFiles;
import io.althing.client.Althing;
import io.althing.client.limits.Teams;
import io.althing.node.encryption.FileCipher;
import io.althing.platform.feature.Features;
import io.althing.platform.nativeapi.TeamDeclarations;
import io.althing.platform.team.TeamPart;
import io.althing.server.history.RowDifferences;
import io.althing.store.Store;
import io.althing.store.auth.Team;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import io.althing.store.engine.DurableFiles;
import io.althing.store.engine.EngineFailure;
import io.althing.store.engine.FileErrors;
import io.althing.store.engine.RocksDbDirectory;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Exports, restores and deletes the data of a team.
///
/// A restore freezes the team, compares its rows with those of an export, and sends the differences
/// in small steps. A deletion is the restore of nothing. The team stays frozen until all is done,
/// and the differences are always computed anew. So the same command continues after any crash.
final class TeamData {
    private static final String LABEL = "team export";
    private static final int BEGINNING_BYTES = 64;
    private static final int STEP_ROWS = 200;
    private static final int STEP_BYTES = 256 << 10;

    /// Rows can depend on later rows, so the comparison is repeated until nothing changes. Timers
    /// and health checks may change rows all the time, so the repetitions need an end.
    private static final int ROUNDS_MAX = 4;

    private static final String LIVE = "a session or unfinished work is using the row";
    private static final String NOT_EXPORTED = "the row belonged to a session or to unfinished work";

    private final Althing althing;
    private final CommonOptions output;
    private final String team;
    private final FlagValues flags;

    /// The number of rows that were left out, by part and reason.
    private final Map<String, Long> left = new TreeMap<>();

    private final List<Teams.DataRow> step = new ArrayList<>();
    private String stepPart = "";
    private long stepBytes;
    private boolean isErasure;

    /// The number of rows that were exported or changed.
    private long rows;

    TeamData(Althing althing, CommonOptions output, String team, FlagValues flags) {
        this.althing = althing;
        this.output = output;
        this.team = team;
        this.flags = flags;
    }

    /// @param confirmation asks the user after all checks, and before the first change
    void run(TeamDataCommand.Kind kind, Consumer<String> confirmation) {
        Path parent = Path.of(flags.value("work-dir", System.getProperty("java.io.tmpdir")));
        try (TemporaryFolder folder = TemporaryFolder.create(parent, "althing-team")) {
            Path plain = folder.path().resolve("export");
            String summary = switch (kind) {
                case EXPORT -> export(plain);
                case RESTORE -> restore(plain, confirmation);
                case DELETE -> {
                    checkAccess();
                    confirmation.accept("delete all data of the team " + team);
                    isErasure = true;
                    freeze();
                    rewrite(_ -> {});
                    yield "Deleted the data of the team " + team + ": " + Plural.of(rows, "row");
                }
            };
            List<String> notes = left.entrySet().stream()
                    .map(each -> Plural.of(each.getValue(), "row") + " of " + each.getKey())
                    .toList();
            output.print(
                    summary + notes.stream().map(note -> "\nLeft out " + note).collect(Collectors.joining()),
                    Json.of("team", team).with("rows", rows).with("leftOut", notes));
        } catch (IOException e) {
            throw CommandFailure.failed(FileErrors.explain(e));
        } catch (IllegalArgumentException | EngineFailure e) {
            throw CommandFailure.failed(String.valueOf(e.getMessage()));
        }
    }

    private String export(Path plain) throws IOException {
        Path file = Path.of(flags.value("file", "")).toAbsolutePath();
        if (file.toFile().length() > 0) {
            throw CommandFailure.failed(file + " exists and may be the last copy of its data: give another name");
        }
        FileCipher cipher = KeyFlags.cipher(flags);
        if (flags.flags().containsKey("from")) {
            exportBackup(plain, false);
        } else {
            if (althing.teams().get(team).await().isFrozen()) {
                throw CommandFailure.failed("the team " + team
                        + " is frozen, so its data may be half restored:"
                        + " finish that command, or end the freeze with `ctl role delete "
                        + frozenRole() + "`");
            }
            freeze();
            try {
                TeamExportFile.write(plain, new TeamExportFile.Header(team, revision()), this::readCluster);
            } finally {
                althing.access().deleteRole(frozenRole()).await();
            }
        }
        var header = TeamExportFile.read(plain, (part, row) -> {
            if (row.value() == null) {
                leave(part, LIVE, 1);
            } else {
                rows++;
            }
        });
        save(plain, file, cipher);
        return "Exported " + Plural.of(rows, "row") + " of the team " + team + " at revision " + header.revision()
                + " to " + file
                + (cipher.hasKeys() ? ", encrypted" : ", not encrypted, because --secret-keys was not given");
    }

    private static void save(Path plain, Path file, FileCipher cipher) throws IOException {
        // Only its owner can read a temporary file.
        Path unfinished = Files.createTempFile(file.getParent(), "althing-team", ".part");
        try {
            try (OutputStream raw = Files.newOutputStream(unfinished);
                    OutputStream out = cipher.hasKeys() ? cipher.encrypting(LABEL, raw) : raw) {
                Files.copy(plain, out);
            }
            DurableFiles.sync(unfinished);
            DurableFiles.move(unfinished, file);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private void exportBackup(Path plain, boolean isRestore) throws IOException {
        Team checked = Team.checked(team);
        RestorePoint point = PointInTimeSnapshot.point(flags);
        try (BackupStorage storage = BackupSource.open(flags)) {
            Backup backup = BackupSource.only(storage, flags);
            if (isRestore && !flags.flags().containsKey("cluster")) {
                checkOwn(backup);
            }
            RestorePlan plan = RestorePlan.to(point, backup.catalog());
            var directory = new RocksDbDirectory(plain.resolveSibling("store"));
            try (RestoredStore restored = RestoredStore.of(backup, plan, directory, Features.stateMachines())) {
                Store store = restored.store();
                if (!store.auth().teams().exists(checked)) {
                    throw CommandFailure.failed("the backup has no team " + team + " at that moment: choose another");
                }
                if (store.auth().teams().isFrozen(checked)) {
                    output.printNote("the team was frozen at that moment, so its data may be half restored");
                }
                output.printNote("read the backup of cluster " + backup.cluster() + " as of " + restored.time());
                TeamExportFile.write(
                        plain,
                        new TeamExportFile.Header(team, store.revision()),
                        sink -> readStore(store, checked, sink));
            }
        }
    }

    /// Another cluster may have a team of the same name.
    private void checkOwn(Backup backup) {
        String own = althing.standbys().status().await().cluster();
        if (Long.parseUnsignedLong(own, 16) != backup.clusterId()) {
            throw CommandFailure.failed("the backup is of cluster " + backup.cluster() + ", and this is cluster " + own
                    + ": check --from and --endpoints, or confirm that backup with --cluster " + backup.cluster());
        }
    }

    private static void readStore(Store store, Team team, TeamExportFile.RowSink sink) throws IOException {
        for (TeamPart part :
                TeamDeclarations.installed().parts(team, store.membership().featureLevel())) {
            for (Bytes from = Bytes.EMPTY; from != null; ) {
                TeamPart.RowPage page = part.read(store, team, from);
                for (TeamPart.StoredRow row : page.rows()) {
                    ByteString value = row.value() instanceof Bytes bytes ? ByteString.copyFrom(bytes.array()) : null;
                    sink.accept(
                            part.name(),
                            new Teams.DataRow(ByteString.copyFrom(row.key().array()), value));
                }
                from = page.next();
            }
        }
    }

    private void readCluster(TeamExportFile.RowSink sink) throws IOException {
        int parts = 1;
        for (int number = 0; number < parts; number++) {
            ByteString from = ByteString.EMPTY;
            do {
                Teams.DataPage page =
                        althing.teams().readData(team, number, from).await();
                if (number > 0 && page.parts() != parts) {
                    throw CommandFailure.failed("the cluster's tables have changed, as in an upgrade: run this again");
                }
                for (Teams.DataRow row : page.rows()) {
                    sink.accept(page.part(), row);
                }
                parts = page.parts();
                from = page.next();
            } while (!from.isEmpty());
        }
    }

    /// Fails for an unknown team or a missing permission, before the user waits or is asked.
    private void checkAccess() {
        revision();
        althing.teams().get(team).await();
    }

    private long revision() {
        return althing.teams().readData(team, 0, ByteString.EMPTY).await().revision();
    }

    private String restore(Path plain, Consumer<String> confirmation) throws IOException {
        checkAccess();
        if (flags.flags().containsKey("from")) {
            exportBackup(plain, true);
        } else {
            decrypt(flags.value("file", ""), plain);
        }
        // Read the whole file before the first change, so that a damaged file changes nothing.
        var header = TeamExportFile.read(plain, (_, _) -> {});
        if (!header.team().equals(team)) {
            throw CommandFailure.failed(
                    "the file is an export of the team " + header.team() + ", and can be restored only to that team");
        }
        if (header.revision() > revision()) {
            throw CommandFailure.failed("the data is from revision " + header.revision()
                    + ", which this cluster has not reached: restore it to the cluster that it is from");
        }
        showDifferences(plain);
        confirmation.accept("replace all data of the team " + team);
        // Freeze first, so that no write falls between the saved data and the restore.
        boolean wasFrozen = freeze();
        try {
            keepCurrentData(plain.resolveSibling("replaced"), wasFrozen);
        } catch (IOException | RuntimeException e) {
            if (!wasFrozen) {
                althing.access().deleteRole(frozenRole()).await();
            }
            throw e;
        }
        rewrite(sink -> TeamExportFile.read(plain, sink));
        return "Restored the team " + team + " to revision " + header.revision() + ": " + Plural.of(rows, "change");
    }

    private void showDifferences(Path plain) throws IOException {
        var differences = new RowDifferences();
        readCluster((part, row) -> differences.current(part, row.key(), hash(row.value())));
        TeamExportFile.read(plain, (part, row) -> differences.restored(part, row.key(), hash(row.value())));
        differences.describe().forEach(output::printNote);
    }

    /// Makes the data recoverable that a restore is about to replace.
    ///
    /// @param wasFrozen whether an earlier command has not ended. That may have been an export,
    ///     which saves nothing, or a restore, which has changed a part of the data
    private void keepCurrentData(Path plain, boolean wasFrozen) throws IOException {
        long revision = revision();
        String undo = wasFrozen ? "to undo this run, but not an interrupted one before it" : "to undo this restore";
        Path file = flags.flags().containsKey("from")
                ? ReplacedFiles.create(output.terminal(), team + "-" + revision, ".export")
                : Path.of(flags.value("file", "") + ".replaced-" + revision).toAbsolutePath();
        TeamExportFile.write(plain, new TeamExportFile.Header(team, revision), this::readCluster);
        save(plain, file, KeyFlags.cipher(flags));
        output.printNote(undo + ", restore with --file " + file);
    }

    private void decrypt(String file, Path plain) throws IOException {
        FileCipher cipher = KeyFlags.cipher(flags);
        try (var in = new BufferedInputStream(Files.newInputStream(Path.of(file)));
                OutputStream out = Files.newOutputStream(plain)) {
            in.mark(BEGINNING_BYTES);
            boolean isEncrypted = FileCipher.isEncrypted(in.readNBytes(BEGINNING_BYTES));
            in.reset();
            if (isEncrypted) {
                cipher.decrypt(file, LABEL, in, out);
            } else {
                cipher.checkUnencrypted(file);
                in.transferTo(out);
            }
        }
    }

    private String frozenRole() {
        return new Team(team).frozenRole();
    }

    /// Returns whether the team was frozen already.
    private boolean freeze() {
        boolean wasFrozen = althing.teams().get(team).await().isFrozen();
        if (wasFrozen) {
            output.printNote("the team is already frozen: continuing");
        } else {
            althing.access().addRole(frozenRole()).await();
        }
        if (!althing.access().status().await().isEnabled()) {
            output.printNote("authentication is off, so nothing stops the team's clients from writing meanwhile");
        }
        return wasFrozen;
    }

    /// Changes the rows of the frozen team, and ends the freeze.
    private void rewrite(TeamExportFile.RowSource wanted) throws IOException {
        boolean isDone = false;
        try {
            long before = -1;
            for (int round = 0; round < ROUNDS_MAX && rows != before; round++) {
                before = rows;
                left.clear();
                removeDifferences(wanted);
            }
            if (rows != before) {
                output.printNote("some rows keep changing, for example by timers or health checks");
            }
            althing.access().deleteRole(frozenRole()).await();
            isDone = true;
        } finally {
            if (!isDone) {
                output.printNote("the team stays frozen, because its data may be half changed:"
                        + " run this command again, or end the freeze with `ctl role delete " + frozenRole() + "`");
            }
        }
    }

    private void removeDifferences(TeamExportFile.RowSource wanted) throws IOException {
        // The hashes of the current values, by part and key. A live row has an empty hash.
        var current = new LinkedHashMap<String, LinkedHashMap<ByteString, ByteString>>();
        readCluster((part, row) ->
                current.computeIfAbsent(part, _ -> new LinkedHashMap<>()).put(row.key(), hash(row.value())));
        wanted.sendTo((part, row) -> {
            var ofPart = current.computeIfAbsent(part, _ -> new LinkedHashMap<>());
            if (row.value() == null) {
                leave(part, NOT_EXPORTED, 1);
                if (ByteString.EMPTY.equals(ofPart.get(row.key()))) {
                    ofPart.remove(row.key());
                }
            } else {
                change(part, row, ofPart.remove(row.key()));
            }
        });
        current.reversed()
                .forEach((part, surplus) ->
                        surplus.reversed().forEach((key, hash) -> change(part, new Teams.DataRow(key, null), hash)));
        flush();
    }

    /// @param current the hash of the row's current value; null if the row does not exist
    private void change(String part, Teams.DataRow row, @Nullable ByteString current) {
        if (ByteString.EMPTY.equals(current)) {
            leave(part, LIVE, 1);
        } else if (!hash(row.value()).equals(current)) {
            int bytes = row.key().size() + (row.value() instanceof ByteString value ? value.size() : 0);
            if (!part.equals(stepPart) || step.size() == STEP_ROWS || stepBytes + bytes > STEP_BYTES) {
                flush();
            }
            stepPart = part;
            stepBytes += bytes;
            step.add(row);
        }
    }

    private void flush() {
        while (!step.isEmpty()) {
            Teams.DataWritten written =
                    althing.teams().writeData(team, stepPart, step, isErasure).await();
            step.subList(0, written.done()).clear();
            rows += written.changed();
            written.left().forEach((reason, count) -> leave(stepPart, reason, count));
        }
        stepBytes = 0;
    }

    private void leave(String part, String reason, long count) {
        left.merge(part + ": " + reason, count, Long::sum);
    }

    private static ByteString hash(@Nullable ByteString value) {
        return value == null
                ? ByteString.EMPTY
                : ByteString.copyFrom(Digests.sha256().digest(value.toByteArray()));
    }
}
