package io.althing.node;

import io.althing.journal.JournalOptions;
import io.althing.raft.membership.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings of one member.
///
/// @param clusterId the cluster it belongs to; a data directory of another cluster is refused
/// @param self its own id
/// @param bootstrap how it joins the cluster; used on the first start only
/// @param clientUrls the URLs at which clients reach this member
/// @param directory the data directory
/// @param journalDirectory the directory of the journal, which may be on another disk
/// @param heartbeat interval between the leader's heartbeats
/// @param electionTimeout T; a follower without messages from a leader campaigns after T to 2 T
/// @param flushEntries the store is flushed and the journal compacted after this many entries
/// @param catchUpEntries this many applied entries stay in the journal for members that are
///     slightly behind
/// @param commandMaxBytes a longer command is refused
/// @param snapshotBytesPerSecond limit for all snapshots sent to other members together; 0 for no
///     limit
/// @param storageQuota how much data the cluster accepts
/// @param stateCheckInterval how often the members' states are compared; zero for never
/// @param featureLevelMax the highest feature level that this member supports; see
///     [io.althing.store.cluster.FeatureLevel]
/// @param skippedSteps what the operator has given up because it stops every member
/// @param connectedMin how long a majority must have been connected before members are added or
///     removed; null to skip this check
public record MemberOptions(
        long clusterId,
        MemberId self,
        String name,
        BootstrapInfo bootstrap,
        List<String> clientUrls,
        Path directory,
        Path journalDirectory,
        Duration heartbeat,
        Duration electionTimeout,
        long flushEntries,
        long catchUpEntries,
        JournalOptions journal,
        int commandMaxBytes,
        long snapshotBytesPerSecond,
        StorageQuota storageQuota,
        Duration stateCheckInterval,
        int featureLevelMax,
        List<ApplyStep> skippedSteps,
        @Nullable Duration connectedMin) {
    public MemberOptions {
        clientUrls = List.copyOf(clientUrls);
    }

    /// A member and its address.
    ///
    /// @param peerUrls where the other members reach it, as `http://host:port`
    public record InitialMember(MemberId id, List<String> peerUrls) {
        public InitialMember {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    /// How long a promoted learner may take to catch up.
    public long promotionNanos() {
        return Math.max(1_000_000_000L, electionTimeout.toNanos());
    }

    /// How long a request may take: like etcd, 5 s plus two election timeouts.
    public long requestTimeoutNanos() {
        return Duration.ofSeconds(5).toNanos() + 2 * electionTimeout.toNanos();
    }
}
