package io.althing.server.ctl;

import io.althing.backup.Backup;
import io.althing.backup.RestorePlan;
import io.althing.backup.RestorePoint;
import io.althing.backup.RestoredStore;
import io.althing.backup.storage.BackupStorage;
import io.althing.cli.command.CommandFailure;
import io.althing.platform.feature.Features;
import io.althing.protocol.etcd.snapshot.SnapshotWriter;
import io.althing.store.Store;
import io.althing.store.StoreSnapshot;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.engine.RocksDbDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Set;

/// A snapshot file of a cluster's state at a point in time, which is built from the cluster's
/// backup in order to restore it.
///
/// @param file the snapshot file
/// @param description a description of the point in time, for the command's output
/// @param repeatFlags the flags that select exactly the same point again, even after the backup has
///     grown
record PointInTimeSnapshot(Path file, String description, String repeatFlags) {
    static final Set<String> FLAGS = Set.of("at", "revision", "index");

    static final List<FlagCommand.Flag> POINT_FLAGS = List.of(
            FlagCommand.Flag.of("at", "TIME|latest", "with --from: restore the state at this time"),
            FlagCommand.Flag.of("revision", "N", "with --from: restore up to this revision"),
            FlagCommand.Flag.of("index", "N", "with --from: restore up to this log index"));

    /// Replays the backup up to the point that the flags select, and writes the resulting snapshot.
    ///
    /// @param work an empty directory for the temporary store and the snapshot file
    static PointInTimeSnapshot of(FlagValues flagValues, Path work) throws IOException {
        RestorePoint restorePoint = point(flagValues);
        try (BackupStorage backupStorage = BackupSource.open(flagValues)) {
            Backup backup = BackupSource.only(backupStorage, flagValues);
            RestorePlan plan = RestorePlan.to(restorePoint, backup.catalog());
            try (RestoredStore restoredStore = RestoredStore.of(
                    backup, plan, new RocksDbDirectory(work.resolve("store")), Features.stateMachines())) {
                return of(backup, plan, restoredStore, write(restoredStore.store(), work));
            }
        }
    }

    /// Writes a snapshot of a store into the directory `work`, and returns the file.
    static Path write(Store store, Path work) throws IOException {
        Path file = work.resolve("snapshot.db");
        try (StoreSnapshot storeSnapshot = store.snapshot()) {
            SnapshotWriter.write(storeSnapshot, file, () -> false);
        }
        return file;
    }

    private static PointInTimeSnapshot of(Backup backup, RestorePlan plan, RestoredStore restoredStore, Path file) {
        AppliedPosition applied = restoredStore.store().applied();
        String description = "made of the backup of cluster " + backup.cluster() + " as of " + restoredStore.time()
                + ": revision "
                + applied.revision() + ", state " + Long.toHexString(applied.stateHash()) + " at " + applied.term()
                + "/" + applied.index();
        String again = plan.restorePoint() instanceof RestorePoint.Revision(var revision)
                ? "--revision " + revision
                : "--index " + applied.index();
        return new PointInTimeSnapshot(file, description, "--cluster " + backup.cluster() + " " + again);
    }

    static RestorePoint point(FlagValues flagValues) {
        List<String> given =
                FLAGS.stream().filter(flagValues.flags()::containsKey).sorted().toList();
        if (given.isEmpty()) {
            return new RestorePoint.Latest();
        }
        if (given.size() > 1) {
            throw CommandFailure.misused("--" + String.join(" and --", given)
                    + " cannot be given together: they may name" + " different points");
        }
        return switch (given.getFirst()) {
            case "at" -> at(flagValues.value("at", ""));
            case "revision" -> new RestorePoint.Revision(number(flagValues, "revision"));
            default -> new RestorePoint.Index(number(flagValues, "index"));
        };
    }

    private static long number(FlagValues flagValues, String flag) {
        long number = flagValues.number(flag, Long.MAX_VALUE);
        if (number == 0) {
            throw CommandFailure.misused("--" + flag + " 0 is before anything that a backup has");
        }
        return number;
    }

    private static RestorePoint at(String text) {
        if (text.equals("latest")) {
            return new RestorePoint.Latest();
        }
        try {
            return new RestorePoint.At(OffsetDateTime.parse(text).toInstant());
        } catch (DateTimeParseException e) {
            throw CommandFailure.misused("--at is a time with its zone, such as 2026-11-21T13:00:00Z or"
                    + " 2026-11-21T14:00:00+01:00, or latest; not " + text);
        }
    }
}
