package io.althing.server.bootstrap;

import io.althing.journal.Journal;
import io.althing.journal.disk.Disk;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.BootstrapInfo;
import io.althing.node.CorruptDataException;
import io.althing.node.DiskBudget;
import io.althing.node.MemberIds;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.recovery.Quarantine;
import io.althing.node.recovery.QuorumLossRecovery;
import io.althing.node.recovery.SnapshotRestore;
import io.althing.node.recovery.StoredIdentity;
import io.althing.node.runtime.MemberStartup;
import io.althing.platform.feature.Features;
import io.althing.protocol.etcd.snapshot.SnapshotReader;
import io.althing.protocol.etcd.snapshot.SnapshotWriter;
import io.althing.raft.membership.MemberId;
import io.althing.server.config.ServerConfig;
import io.althing.server.ctl.SnapshotRestoreCommand;
import io.althing.store.StoreSnapshot;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.data.StoreSize;
import io.althing.store.engine.FileErrors;
import io.althing.store.engine.RocksDbDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Implements `--force-new-cluster`, the recovery from the permanent loss of a majority. The
/// surviving member continues as the only member of a new cluster, with the data on its disk.
/// `--accept-data-loss` does the same with the intact parts of damaged files.
///
/// The revision increases by a large step, and all earlier revisions are marked as compacted.
/// Watches and caches therefore have to reload, and cannot miss a change.
public final class ForcedNewCluster {
    private static final System.Logger LOG = System.getLogger(ForcedNewCluster.class.getName());

    /// The advice for a damaged member that no other member can repair.
    static final String LAST_RESORT = "If no member has intact data, restore a backup or a snapshot (see `althing ctl"
            + " snapshot restore --help`), or continue without the damaged data: run `althing serve` once with this"
            + " member's flags and --accept-data-loss";

    /// The file with the id of a forced cluster whose member has since started without the flag.
    private static final String FLAG_REMOVED = "force-flag-removed";

    private final ServerConfig config;
    private final ClusterBootstrap old;
    private final QuorumLossRecovery recovery;
    private final Disk disk = new LocalDisk();
    private final SecureRandom random = new SecureRandom();

    private ForcedNewCluster(ServerConfig config, ClusterBootstrap old) {
        this.config = config;
        this.old = old;
        this.recovery = new QuorumLossRecovery(old.options(config), disk, Features.stateMachines());
    }

    /// Converts the data directory so that this member is the only member of a new cluster. Does
    /// nothing if each start since an earlier conversion had the flag, because the operator has then
    /// only forgotten to remove it.
    public static void create(ServerConfig config) throws MemberStartException {
        StoredIdentity storedIdentity;
        try {
            storedIdentity = MemberStartup.storedIdentity(config.storage().directory())
                    .orElseThrow(() -> noData(config, "--force-new-cluster"));
        } catch (CorruptDataException e) {
            throw damaged(e);
        }
        if (isFlagLeftOver(config, ClusterBootstrap.of(storedIdentity))) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=force_new_cluster note=\"the new cluster exists; nothing was changed; remove the flag. If"
                            + " the majority is lost again, start once without the flag, and then with it\"");
            return;
        }
        var forced = new ForcedNewCluster(config, ClusterBootstrap.of(storedIdentity));
        if (forced.recovery.findDamage(forced.random) instanceof CorruptDataException damage) {
            throw damaged(damage);
        }
        forced.rebuild(null);
    }

    /// Records a successful start without the flag, so that the flag takes effect if it is set
    /// again.
    public static void recordStart(ServerConfig config, ClusterBootstrap member) {
        if (config.recovery().isForceNewCluster() || !isFlagLeftOver(config, member)) {
            return;
        }
        try {
            Files.writeString(config.storage().directory().resolve(FLAG_REMOVED), Long.toHexString(member.clusterId()));
        } catch (IOException e) {
            // A full disk must not prevent the start. The next start tries again.
            LOG.log(System.Logger.Level.WARNING, "event=force_flag_removal_not_recorded reason=\"{0}\"", e);
        }
    }

    /// Returns whether this member has forced its cluster, and has not started without the flag
    /// since.
    private static boolean isFlagLeftOver(ServerConfig config, ClusterBootstrap member) {
        BootstrapInfo.ReplacedMember founder = member.bootstrapInfo().replacedMember();
        if (founder == null || founder.clusterId() == member.clusterId()) {
            return false;
        }
        try {
            return !Files.readString(config.storage().directory().resolve(FLAG_REMOVED))
                    .equals(Long.toHexString(member.clusterId()));
        } catch (IOException _) {
            return true;
        }
    }

    /// Converts a damaged data directory like [#create], with the data that is still intact.
    ///
    /// @throws MemberStartException if the directory is not damaged, or has no consistent state
    public static void acceptDataLoss(ServerConfig config) throws MemberStartException {
        // If the identity file is lost, assume that the flags still describe how the cluster was founded.
        ClusterBootstrap old = ClusterBootstrap.founding(config);
        try {
            if (MemberStartup.storedIdentity(config.storage().directory()).orElse(null)
                    instanceof StoredIdentity stored) {
                old = ClusterBootstrap.of(stored);
            } else if (!Journal.exists(new LocalDisk(), config.storage().journalDirectory())) {
                throw noData(config, "--accept-data-loss");
            }
        } catch (CorruptDataException _) {
            // The check below reports this damage.
        } catch (IOException e) {
            throw new MemberStartException(
                    "cannot read " + config.storage().journalDirectory() + ": " + FileErrors.explain(e), e);
        }
        var forced = new ForcedNewCluster(config, old);
        CorruptDataException damage = forced.recovery.findDamage(forced.random);
        if (damage == null) {
            throw new MemberStartException("no damage was found in data directory "
                    + config.storage().directory() + ": start the member without --accept-data-loss");
        }
        forced.rebuild(damage);
    }

    private static MemberStartException noData(ServerConfig config, String flag) {
        return new MemberStartException(flag + " needs the data of a member, but "
                + config.storage().directory() + " has none: set --data-dir to the directory of the surviving member");
    }

    private static MemberStartException damaged(CorruptDataException damage) {
        return new MemberStartException(
                damage.getMessage() + "; use --force-new-cluster at another member. " + LAST_RESORT, damage);
    }

    private void rebuild(@Nullable CorruptDataException damage) throws MemberStartException {
        Path root = config.storage().directory();
        Path staging = root.resolve("new-cluster");
        Path file = staging.resolve("snapshot.db");
        try {
            disk.deleteTree(staging);
            recovery.recover(staging.resolve("store"), (store, highestIndex) -> {
                var others = new OtherCopies(config, old);
                others.requireNoRunningMember(store);
                requireSpace(root, store.size());
                others.reportNewerBackup(store);
                try (StoreSnapshot storeSnapshot = store.snapshot()) {
                    SnapshotWriter.write(storeSnapshot, file, () -> false);
                }
                if (damage != null) {
                    logLoss(damage, store.applied(), highestIndex);
                }
            });
            replaceFiles(root, staging, file);
        } catch (IOException e) {
            throw new MemberStartException("cannot create a new cluster in " + root + ": " + FileErrors.explain(e), e);
        }
    }

    /// Checks that the disk has space for a snapshot of the store, and for the new store.
    private void requireSpace(Path root, StoreSize size) throws IOException {
        long snapshotBytes = Math.max(size.inUseBytes(), size.liveBytes());
        String why = DiskBudget.whyNoSpaceForCopy(disk, root, 2 * snapshotBytes);
        if (!why.isEmpty()) {
            throw new IOException(why);
        }
    }

    private static void logLoss(CorruptDataException damage, AppliedPosition recovered, long highestIndex) {
        LOG.log(
                System.Logger.Level.WARNING,
                "event=data_loss_accepted reason=\"{0}\" recovered_index={1} recovered_revision={2}"
                        + " highest_intact_index={3} note=\"all writes after the recovered index are lost; when this"
                        + " command has ended, start the member without --accept-data-loss\"",
                damage.getMessage(),
                Long.toString(recovered.index()),
                Long.toString(recovered.revision()),
                Long.toString(highestIndex));
    }

    /// Replaces the member's files by those of a new cluster with the data of a snapshot file.
    private void replaceFiles(Path root, Path staging, Path file) throws MemberStartException, IOException {
        ClusterBootstrap alone = soleMember();
        Path member = staging.resolve("member");
        Path journal = config.storage().journalDirectory();
        // Build the new journal on the disk of the old one, because files cannot be moved to another disk
        // atomically.
        Path newJournal = journal.startsWith(root)
                ? member.resolve("journal")
                : journal.resolveSibling(journal.getFileName() + "-new-cluster");
        disk.deleteTree(newJournal);
        AppliedPosition begins = SnapshotRestore.restore(
                alone.options(config, member, newJournal),
                disk,
                new RocksDbDirectory(member.resolve("store")),
                random,
                SnapshotReader.content(
                        file,
                        new SnapshotReader.RestoreOptions(SnapshotRestoreCommand.DEFAULT_REVISION_BUMP, true),
                        SnapshotReader.ReadProgress.NONE));
        Path quarantine = Quarantine.replaceFiles(disk, root, journal, member, newJournal);
        disk.deleteTree(staging);
        LOG.log(
                System.Logger.Level.WARNING,
                "event=force_new_cluster old_cluster={0} cluster={1} member={2} revision={3} kept={4}"
                        + " note=\"add members again; do not start members of the old cluster\"",
                Long.toHexString(old.clusterId()),
                Long.toHexString(alone.clusterId()),
                config.name(),
                Long.toString(begins.revision()),
                quarantine);
    }

    /// Returns the identity of the only member of the new cluster. Both ids are new, so no member
    /// of the old cluster knows them.
    private ClusterBootstrap soleMember() {
        long now = InstantSource.system().instant().getEpochSecond();
        MemberId self = MemberIds.addedMember(
                config.urls().advertisePeer(), now ^ old.self().value());
        BootstrapInfo.ReplacedMember founder = config.initialCluster().isJoining()
                ? old.asFounder()
                : ClusterBootstrap.founding(config).asFounder();
        List<MemberOptions.InitialMember> initialMembers =
                List.of(new MemberOptions.InitialMember(self, config.urls().advertisePeer()));
        return new ClusterBootstrap(
                MemberIds.cluster(List.of(self)), self, new BootstrapInfo(true, initialMembers, founder));
    }
}
