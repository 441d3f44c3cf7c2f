package io.althing.server.bootstrap;

import io.althing.journal.JournalIdentity;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.BootstrapInfo;
import io.althing.node.CorruptDataException;
import io.althing.node.MemberStartException;
import io.althing.node.recovery.Quarantine;
import io.althing.node.runtime.MemberStartup;
import io.althing.node.transport.ClusterInfo;
import io.althing.node.transport.ReplacementRequest;
import io.althing.raft.membership.MemberId;
import io.althing.server.config.ServerConfig;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;

/// Replaces a member whose files are damaged. The other members accept a new member in its place.
/// The new member starts with an empty data directory and receives a snapshot.
public final class AutoRepair {
    private static final System.Logger LOG = System.getLogger(AutoRepair.class.getName());
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final String REPLACE = "move the data directory away and run: althing ctl member replace ";

    private AutoRepair() {}

    /// Asks the other members to replace this member, and then moves the damaged files to a
    /// separate directory.
    ///
    /// @return the identity of the new member, which uses the data directory from now on
    /// @throws MemberStartException if automatic repair is disabled, or if the other members refuse
    ///     or cannot be reached. The files are not changed in these cases.
    public static ClusterBootstrap run(ServerConfig config, CorruptDataException damage) throws MemberStartException {
        if (!config.recovery().isAutoRepair()) {
            throw refusal(config, damage, "--auto-repair is off", REPLACE + config.name());
        }
        JournalIdentity lost;
        try {
            lost = MemberStartup.storedIdentity(config.storage().directory())
                    .orElseThrow(() -> damage)
                    .identity();
        } catch (CorruptDataException _) {
            String advice = "restore its identity file from a copy, or " + REPLACE + config.name();
            throw refusal(config, damage, "the id of this member is unknown", advice);
        }
        ClusterBootstrap successor = requestSuccessor(config, lost, damage);
        try {
            Path quarantine =
                    Quarantine.resetForNewMember(new LocalDisk(), successor.options(config), new SecureRandom());
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=quarantined reason=\"{0}\" kept={1} member={2} old_id={3} new_id={4}",
                    damage.getMessage(),
                    quarantine,
                    config.name(),
                    Long.toHexString(lost.memberId()),
                    successor.self());
            return successor;
        } catch (IOException e) {
            throw new MemberStartException(
                    damage.getMessage() + "; the damaged files cannot be moved aside: " + FileErrors.explain(e), e);
        }
    }

    private static ClusterBootstrap requestSuccessor(
            ServerConfig config, JournalIdentity lost, CorruptDataException damage) throws MemberStartException {
        if (config.initialCluster().members().size() == 1
                && config.initialCluster().membersFile() == null) {
            String advice = "add them to --initial-cluster, and start this member again";
            throw refusal(config, damage, "--initial-cluster names no other member", advice);
        }
        try (InitialPeers initialPeers = InitialPeers.of(config)) {
            ReplacementRequest request =
                    new ReplacementRequest(lost.clusterId(), new MemberId(lost.memberId()), lost.directory());
            ClusterInfo clusterInfo =
                    InitialPeers.retry(() -> initialPeers.requestReplacement(request, REQUEST_TIMEOUT));
            ClusterInfo.ListedMember self = clusterInfo
                    .memberAt(config.urls().advertisePeer())
                    .filter(member -> !member.hasStarted())
                    .orElseThrow(() -> new IOException(
                            "no new member is expected at " + config.urls().advertisePeer()));
            BootstrapInfo.ReplacedMember founder = config.initialCluster().isJoining()
                    ? null
                    : ClusterBootstrap.founding(config).asFounder();
            return ClusterBootstrap.expectedMember(clusterInfo, self, founder);
        } catch (IOException e) {
            String advice = "start this member again when a majority is healthy. If most members are damaged, start"
                    + " an intact member with --force-new-cluster";
            throw refusal(config, damage, FileErrors.explain(e), advice);
        }
    }

    /// Returns the message for a damaged member that cannot repair itself.
    ///
    /// @param advice what to do if the cluster has other members
    private static MemberStartException refusal(
            ServerConfig config, CorruptDataException damage, String obstacle, String advice) {
        return new MemberStartException(
                damage.getMessage() + "; no new member can take its place now (" + obstacle
                        + "). This start has changed no data in "
                        + config.storage().directory()
                        + ". If the cluster has other members, " + advice + ". " + ForcedNewCluster.LAST_RESORT,
                damage);
    }
}
