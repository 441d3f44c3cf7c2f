package io.althing.server.ctl;

import io.althing.backup.Backup;
import io.althing.backup.RestorePlan;
import io.althing.backup.RestoredStore;
import io.althing.backup.storage.BackupStorage;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HistoryComparer;
import io.althing.cli.terminal.ProgressLine;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.Snapshot;
import io.althing.client.error.AlthingException;
import io.althing.client.error.UnavailableException;
import io.althing.platform.feature.Features;
import io.althing.protocol.etcd.snapshot.EncryptedSnapshot;
import io.althing.protocol.etcd.snapshot.SnapshotFile;
import io.althing.protocol.etcd.snapshot.SnapshotReader;
import io.althing.server.history.ComparisonReport;
import io.althing.server.history.DirectoryHistory;
import io.althing.server.history.DirectoryHistory.StoreUse;
import io.althing.server.history.StoreComparison;
import io.althing.store.Store;
import io.althing.store.StoreImporter;
import io.althing.store.engine.Engine;
import io.althing.store.engine.EngineFailure;
import io.althing.store.engine.FileErrors;
import io.althing.store.engine.RocksDbDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Loads the two sides of a comparison into temporary stores, and compares them. A side is a
/// running cluster, a data directory, a snapshot file or a backup. No side is changed.
public final class HistorySides {
    public static final int LISTED_DEFAULT = 20;
    private static final List<String> BACKUP_FLAGS = List.of("at", "revision", "cluster");

    private final FileCommands.ServeFlagParser parser;
    private final CommonOptions commonOptions;
    private final Map<String, String> flags;

    /// @param given the values of the flags of `history compare`, by name; empty ones are ignored
    public HistorySides(FileCommands.ServeFlagParser parser, CommonOptions commonOptions, Map<String, String> given) {
        this.parser = parser;
        this.commonOptions = commonOptions;
        this.flags = new TreeMap<>(given);
        flags.values().removeIf(String::isEmpty);
        flags.putIfAbsent("secret-keys", commonOptions.terminal().variable("ALTHING_SECRET_KEYS"));
    }

    /// Compares two sides, which are written as for [HistoryComparer].
    ///
    /// @throws IOException if a side cannot be read
    public ComparisonReport compare(String first, String second, int listedMax) throws IOException {
        Path parent = Path.of(flags.getOrDefault("work-dir", System.getProperty("java.io.tmpdir")));
        try (TemporaryFolder folder = TemporaryFolder.create(parent, "althing-history")) {
            var one = new Side(first, folder.path().resolve("first"));
            var other = new Side(second, folder.path().resolve("second"));
            if (!one.isBackup() && !other.isBackup() && BACKUP_FLAGS.stream().anyMatch(flags::containsKey)) {
                throw CommandFailure.misused(
                        "--at, --revision and --cluster apply to a backup, and neither side is one");
            }
            // The second side is the one that may be unreachable, so it is read first.
            return other.read(secondStore -> one.read(firstStore -> new ComparisonReport(
                    StoreComparison.of(firstStore, secondStore, Features.stateMachines(), listedMax),
                    one.name(),
                    other.name())));
        } catch (UnavailableException e) {
            // The usual advice is about --endpoints, which may not be the side that has failed.
            throw new IOException(e.getMessage(), e);
        } catch (AlthingException e) {
            throw new IOException(CommandFailure.explain(e), e);
        } catch (IOException e) {
            throw new IOException(FileErrors.explain(e), e);
        } catch (EngineFailure | UncheckedIOException | IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private final class Side {
        private final String place;
        private final Path work;

        /// @param work a folder that does not exist yet
        Side(String place, Path work) {
            this.place = place;
            this.work = work;
        }

        private boolean isCluster() {
            return place.equals(HistoryComparer.ENDPOINTS) || place.matches("(https?|unixs?)://.*");
        }

        boolean isBackup() {
            return place.startsWith("s3://")
                    || !isCluster() && Files.isDirectory(Path.of(place)) && !DirectoryHistory.hasStore(Path.of(place));
        }

        private List<String> addresses() {
            return place.equals(HistoryComparer.ENDPOINTS) ? commonOptions.addresses() : List.of(place.split(",", -1));
        }

        String name() {
            return isCluster() ? "The cluster at " + String.join(",", addresses()) : place;
        }

        <T> T read(StoreUse<T> use) throws IOException {
            Files.createDirectory(work);
            if (isCluster()) {
                return readSnapshot(download(), use);
            }
            if (isBackup()) {
                return readBackup(use);
            }
            Path path = Path.of(place);
            if (DirectoryHistory.hasStore(path)) {
                return DirectoryHistory.read(path, work.resolve("store"), parser::member, use);
            }
            if (!Files.exists(path)) {
                throw new IOException(
                        place + " does not exist; begin the address of a cluster with http:// or https://");
            }
            return readSnapshot(path, use);
        }

        private Path download() throws IOException {
            Path file = work.resolve("received.db");
            try (Althing althing = commonOptions.connect(addresses(), AlthingOptions::lazily);
                    OutputStream out = Files.newOutputStream(file);
                    ProgressLine progressLine = new ProgressLine(commonOptions.terminal(), "downloading")) {
                // Unlike the snapshot, this request has a timeout.
                if (althing.maintenance().status().await().leader() == 0) {
                    throw new IOException("the member at " + String.join(",", addresses()) + " has no leader, so its"
                            + " data may lack the end of its log: stop it, and give its data directory, or a copy of"
                            + " that directory, as the other side");
                }
                try (Snapshot snapshot = althing.maintenance().snapshot()) {
                    snapshot.writeTo(out, remaining -> {
                        long done = file.toFile().length();
                        progressLine.at(done, done + remaining, "");
                    });
                }
            }
            return file;
        }

        private <T> T readSnapshot(Path file, StoreUse<T> use) throws IOException {
            var flagValues = new FlagValues(List.of(), flags);
            Path plain = file;
            if (EncryptedSnapshot.isEncrypted(file)) {
                plain = work.resolve("decrypted.db");
                EncryptedSnapshot.of(file).decrypt(KeyFlags.cipher(flagValues), plain);
            } else {
                if (!isCluster()) {
                    KeyFlags.cipher(flagValues).checkUnencrypted(place);
                }
                SnapshotFile.verify(file);
            }
            try (Engine engine = new RocksDbDirectory(work.resolve("store")).open()) {
                SnapshotReader.read(
                        plain,
                        new StoreImporter(engine),
                        SnapshotReader.RestoreOptions.NONE,
                        new byte[0],
                        SnapshotReader.ReadProgress.NONE);
                Files.deleteIfExists(work.resolve("received.db"));
                Files.deleteIfExists(work.resolve("decrypted.db"));
                return use.apply(Store.open(engine, Features.stateMachines()));
            }
        }

        private <T> T readBackup(StoreUse<T> use) throws IOException {
            var withPlace = new TreeMap<>(flags);
            withPlace.put("from", place);
            var flagValues = new FlagValues(List.of(), withPlace);
            try (BackupStorage storage = BackupSource.open(flagValues)) {
                Backup backup = BackupSource.only(storage, flagValues);
                RestorePlan plan = RestorePlan.to(PointInTimeSnapshot.point(flagValues), backup.catalog());
                try (RestoredStore restored = RestoredStore.of(
                        backup, plan, new RocksDbDirectory(work.resolve("store")), Features.stateMachines())) {
                    return use.apply(restored.store());
                }
            }
        }
    }
}
