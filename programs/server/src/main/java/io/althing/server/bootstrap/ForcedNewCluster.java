package io.althing.server.bootstrap;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.BootstrapInfo;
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
import io.althing.store.Store;
import io.althing.store.StoreSnapshot;
import io.althing.store.engine.RocksDbDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;

/// Implements `--force-new-cluster`, the recovery from the permanent loss of a majority. The
/// surviving member continues as the only member of a new cluster, with the data on its disk.
///
/// The revision increases by a large step, and all earlier revisions are marked as compacted.
/// Watches and caches therefore have to reload, and cannot miss a change.
public final class ForcedNewCluster {
    private static final System.Logger LOG = System.getLogger(ForcedNewCluster.class.getName());

    private final ServerConfig config;
    private final StoredIdentity storedIdentity;
    private final Disk disk = new LocalDisk();
    private final SecureRandom random = new SecureRandom();

    private ForcedNewCluster(ServerConfig config, StoredIdentity storedIdentity) {
        this.config = config;
        this.storedIdentity = storedIdentity;
    }

    /// Converts the data directory so that this member is the only member of a new cluster. Does
    /// nothing if the directory has been converted before, because the flag may still be set at
    /// later starts.
    public static void create(ServerConfig config) throws MemberStartException {
        StoredIdentity storedIdentity = MemberStartup.storedIdentity(config.dataDirectory())
                .orElseThrow(() -> new MemberStartException(
                        "--force-new-cluster needs the data of a member, but " + config.dataDirectory()
                                + " has none: set --data-dir to the directory of the surviving member"));
        BootstrapInfo.ReplacedMember founder = storedIdentity.bootstrap().replacedMember();
        if (founder != null && founder.clusterId() != storedIdentity.identity().clusterId()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=force_new_cluster note=\"the new cluster exists; nothing was changed; remove the flag\"");
            return;
        }
        Path root = config.dataDirectory();
        Path staging = root.resolve("new-cluster");
        try {
            new ForcedNewCluster(config, storedIdentity).rebuild(root, staging);
        } catch (IOException e) {
            throw new MemberStartException("cannot create a new cluster in " + root + ": " + e.getMessage(), e);
        }
    }

    private void rebuild(Path root, Path staging) throws MemberStartException, IOException {
        disk.deleteTree(staging);
        disk.createDirectories(staging);
        Path file = staging.resolve("snapshot.db");
        ClusterBootstrap old = ClusterBootstrap.of(storedIdentity);
        MemberOptions survivor = old.options(config);
        try (QuorumLossRecovery left = QuorumLossRecovery.open(
                        survivor, disk, new RocksDbDirectory(root.resolve("store")), random, Features.stateMachines());
                StoreSnapshot storeSnapshot = left.store().snapshot()) {
            SnapshotWriter.write(storeSnapshot, file, () -> false);
        }
        ClusterBootstrap alone = soleMember(old);
        Path member = staging.resolve("member");
        Path journal = config.journalDirectory();
        // Build the new journal on the disk of the old one, because files cannot be moved to another disk
        // atomically.
        Path newJournal = journal.startsWith(root)
                ? member.resolve("journal")
                : journal.resolveSibling(journal.getFileName() + "-new-cluster");
        disk.deleteTree(newJournal);
        Store.Applied begins = SnapshotRestore.restore(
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
    private ClusterBootstrap soleMember(ClusterBootstrap old) {
        long now = InstantSource.system().instant().getEpochSecond();
        MemberId self = MemberIds.addedMember(
                config.advertisePeerUrls(), now ^ old.self().value());
        BootstrapInfo.ReplacedMember founder = config.isJoining()
                ? old.asFounder()
                : ClusterBootstrap.founding(config).asFounder();
        List<MemberOptions.InitialMember> initialMembers =
                List.of(new MemberOptions.InitialMember(self, config.advertisePeerUrls()));
        return new ClusterBootstrap(
                MemberIds.cluster(List.of(self)), self, new BootstrapInfo(true, initialMembers, founder));
    }
}
