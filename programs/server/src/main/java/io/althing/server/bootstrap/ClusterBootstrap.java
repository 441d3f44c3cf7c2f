package io.althing.server.bootstrap;

import io.althing.journal.JournalOptions;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.BootstrapInfo;
import io.althing.node.DiskBudget;
import io.althing.node.MemberIds;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.recovery.StoredIdentity;
import io.althing.node.runtime.MemberStartup;
import io.althing.node.transport.ClusterInfo;
import io.althing.raft.membership.MemberId;
import io.althing.server.config.ServerConfig;
import io.althing.store.index.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The identity with which a member starts: its cluster id, its member id and the initial members.
///
/// A founding member, which is one of the initial members of a new cluster, derives the identity
/// from its flags. A member that restarts reads it from its data directory. A member that joins an
/// existing cluster gets it from the other members.
public record ClusterBootstrap(long clusterId, MemberId self, BootstrapInfo bootstrapInfo) {
    /// How long to wait for another member's response. The timeout is long enough for a busy
    /// member.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    public static ClusterBootstrap of(ServerConfig config) throws MemberStartException {
        Optional<StoredIdentity> stored =
                MemberStartup.storedIdentity(config.storage().directory());
        if (config.initialCluster().membersFile() != null) {
            return MembersFile.join(config, stored.orElse(null));
        }
        // Use the stored identity, as etcd does: k3s and other programs pass --initial-cluster only at the first
        // start.
        if (stored.isPresent()
                && (config.initialCluster().isJoining()
                        || !config.initialCluster().isNamed())) {
            return of(stored.get());
        }
        if (config.initialCluster().isJoining()) {
            return joining(config);
        }
        if (config.initialCluster().discovery() != null) {
            return founding(
                    config,
                    ClusterDiscovery.initialMembers(
                            config, config.initialCluster().discovery()));
        }
        ClusterBootstrap founder = founding(config);
        if (stored.isPresent()) {
            boolean replacesFounder =
                    founder.asFounder().equals(stored.get().bootstrap().replacedMember());
            return replacesFounder ? of(stored.get()) : founder;
        }
        return founder.orReplacement(config);
    }

    static ClusterBootstrap of(StoredIdentity storedIdentity) {
        return new ClusterBootstrap(
                storedIdentity.identity().clusterId(),
                new MemberId(storedIdentity.identity().memberId()),
                storedIdentity.bootstrap());
    }

    public static ClusterBootstrap founding(ServerConfig config) {
        return founding(config, config.initialCluster().members());
    }

    private static ClusterBootstrap founding(ServerConfig config, Map<String, List<String>> cluster) {
        List<MemberOptions.InitialMember> founders = new ArrayList<>();
        for (List<String> urls : cluster.values()) {
            founders.add(new MemberOptions.InitialMember(
                    MemberIds.initialMember(urls, config.initialCluster().token()), urls));
        }
        return new ClusterBootstrap(
                MemberIds.cluster(
                        founders.stream().map(MemberOptions.InitialMember::id).toList()),
                MemberIds.initialMember(
                        config.urls().advertisePeer(), config.initialCluster().token()),
                BootstrapInfo.forNewCluster(founders));
    }

    /// Asks the other members whether this founding member may use the identity that it has derived
    /// from its flags. Returns the identity to use, which is unchanged if no other member responds.
    ///
    /// Founding members derive the same identities without communication. But a member with an
    /// empty data directory may be starting long after the cluster was created. If it has run
    /// before with another directory, the start fails. If the cluster expects a replacement at its
    /// address, it takes the identity of the replacement.
    private ClusterBootstrap orReplacement(ServerConfig config) throws MemberStartException {
        if (config.initialCluster().members().size() == 1) {
            return this;
        }
        ClusterInfo clusterInfo;
        try (InitialPeers initialPeers = InitialPeers.of(config)) {
            clusterInfo = initialPeers.fetchClusterInfo(REQUEST_TIMEOUT);
        } catch (IOException e) {
            return this;
        }
        Optional<ClusterInfo.ListedMember> expected =
                clusterInfo.memberAt(config.urls().advertisePeer());
        if (clusterInfo.clusterId() != clusterId || expected.isEmpty()) {
            return this;
        }
        if (expected.get().hasStarted()) {
            throw new MemberStartException("data directory " + config.storage().directory() + " is empty, but "
                    + startedElsewhere(config, expected.get()));
        }
        return expected.get().id().equals(self) ? this : expectedMember(clusterInfo, expected.get(), asFounder());
    }

    /// Gets this member's identity from the cluster that it joins. Retries, because the other
    /// members may not know the new member yet.
    private static ClusterBootstrap joining(ServerConfig config) throws MemberStartException {
        try (InitialPeers initialPeers = InitialPeers.of(config)) {
            return InitialPeers.retry(() -> join(config, initialPeers.fetchClusterInfo(REQUEST_TIMEOUT)));
        } catch (IOException e) {
            throw new MemberStartException(
                    "cannot join the cluster at --initial-cluster "
                            + config.initialCluster().members() + ": " + e.getMessage(),
                    e);
        }
    }

    private static ClusterBootstrap join(ServerConfig config, ClusterInfo clusterInfo) throws IOException {
        List<String> own = config.urls().advertisePeer();
        ClusterInfo.ListedMember self = clusterInfo
                .memberAt(own)
                .orElseThrow(
                        () -> new IOException("no member is expected at " + own + "; add it first: etcdctl member add "
                                + config.name() + " --peer-urls=" + String.join(",", own)));
        if (self.hasStarted()) {
            throw new IOException(startedElsewhere(config, self));
        }
        return expectedMember(clusterInfo, self, null);
    }

    private static String startedElsewhere(ServerConfig config, ClusterInfo.ListedMember member) {
        return "member " + member.id() + " at " + config.urls().advertisePeer()
                + " has started before, with another data directory. An empty directory must not"
                + " vote under its identity. Start the member with its old directory or, if that"
                + " is lost, replace the member: althing ctl member replace " + config.name();
    }

    /// Returns the identity of a new member that the cluster has added and is waiting for.
    ///
    /// @param founder the founding member that the new member replaces, and whose flags it still
    ///     has; null if there is none
    static ClusterBootstrap expectedMember(
            ClusterInfo clusterInfo, ClusterInfo.ListedMember self, BootstrapInfo.@Nullable ReplacedMember founder) {
        List<MemberOptions.InitialMember> initialMembers = clusterInfo.members().stream()
                .map(member -> new MemberOptions.InitialMember(member.id(), member.peerUrls()))
                .toList();
        return new ClusterBootstrap(
                clusterInfo.clusterId(), self.id(), new BootstrapInfo(false, initialMembers, founder));
    }

    /// Returns the cluster id and member id of this founding member, for the member that replaces
    /// it. A replacement gets a new id, but is still started with the founder's flags, from which
    /// the founder's ids are computed. So the replacement stores the founder's ids, to check at
    /// later starts that the flags belong to its data directory.
    BootstrapInfo.ReplacedMember asFounder() {
        return new BootstrapInfo.ReplacedMember(clusterId, self);
    }

    public MemberOptions options(ServerConfig config) {
        return options(config, config.storage().directory(), config.storage().journalDirectory());
    }

    MemberOptions options(ServerConfig config, Path directory, Path journal) {
        return new MemberOptions(
                clusterId,
                self,
                config.name(),
                bootstrapInfo,
                config.urls().advertiseClient(),
                new MemberOptions.Storage(
                        directory,
                        journal,
                        JournalOptions.DEFAULT.withSegmentsUpTo(
                                DiskBudget.of(new LocalDisk(), journal).fileBytes()),
                        StoreOptions.DEFAULT,
                        config.storage().quota()),
                config.consensus(),
                config.snapshots(),
                config.stateCheck(),
                config.requestMaxBytes(),
                config.featureLevelMax(),
                config.recovery().skippedSteps());
    }
}
