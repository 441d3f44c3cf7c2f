package io.althing.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.journal.JournalOptions;
import io.althing.node.BootstrapInfo;
import io.althing.node.LeaderInfo;
import io.althing.node.MemberOptions;
import io.althing.node.StorageQuota;
import io.althing.node.environment.HandshakeRefusal;
import io.althing.node.environment.KnownPeers;
import io.althing.node.environment.PeerListener;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerNetwork;
import io.althing.raft.RaftRole;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.index.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ClusterMembershipTest {
    private static final MemberId SELF = new MemberId(1);
    private static final MemberId PEER = new MemberId(2);
    private static final MemberId LEARNER = new MemberId(4);
    private static final UUID FIRST = new UUID(1, 1);
    private static final UUID SECOND = new UUID(2, 2);
    private static final LeaderInfo PRE_VOTE = new LeaderInfo(RaftRole.PRE_CANDIDATE, 1, null);
    private static final LeaderInfo CANDIDATE = new LeaderInfo(RaftRole.CANDIDATE, 2, null);
    private static final LeaderInfo FOLLOWER = new LeaderInfo(RaftRole.FOLLOWER, 2, PEER);

    private final LastKnownPeers network = new LastKnownPeers();
    private final ClusterMembership membership = founder();

    private static final class LastKnownPeers implements PeerNetwork {
        KnownPeers known = KnownPeers.EMPTY;

        @Override
        public void start(UUID directory, PeerListener events) {}

        @Override
        public void send(MemberId to, PeerMessage message) {}

        @Override
        public void findClusters(List<String> urls, Consumer<Map<String, Long>> clusters) {}

        @Override
        public void knownPeers(KnownPeers peers) {
            known = peers;
        }

        @Override
        public void close() {}
    }

    private ClusterMembership founder() {
        return membership(BootstrapInfo.forNewCluster(LongStream.rangeClosed(1, 3)
                .mapToObj(id ->
                        new MemberOptions.InitialMember(new MemberId(id), List.of("http://127.0.0.1:" + (1000 + id))))
                .toList()));
    }

    private ClusterMembership membership(BootstrapInfo bootstrapInfo) {
        MemberOptions options = new MemberOptions(
                77,
                SELF,
                "m1",
                bootstrapInfo,
                List.of("http://127.0.0.1:2001"),
                new MemberOptions.Storage(
                        Path.of("data"),
                        Path.of("data", "journal"),
                        JournalOptions.DEFAULT,
                        StoreOptions.DEFAULT,
                        StorageQuota.NONE),
                new MemberOptions.Consensus(
                        Duration.ofMillis(100), Duration.ofMillis(1000), null, MemberOptions.WarmUp.OFF),
                new MemberOptions.Snapshots(1000, 5, 0),
                new MemberOptions.StateCheck(Duration.ofSeconds(10), false),
                1 << 20,
                FeatureLevel.NEWEST,
                List.of());
        return new ClusterMembership(options, bootstrapInfo, new UUID(0, 1), network, refusal -> {});
    }

    @Test
    void theFlagsAreNotBlamedWhileAMemberIsReplacedAtItsAddress() {
        List<String> urls = List.of("http://127.0.0.1:1002");
        ClusterMembership successor = membership(BootstrapInfo.forExistingCluster(
                List.of(new MemberOptions.InitialMember(SELF, urls), new MemberOptions.InitialMember(PEER, urls))));

        assertThat(successor.refusalMessage(PEER, HandshakeRefusal.WRONG_MEMBER))
                .contains("being replaced")
                .doesNotContain("--initial-cluster");
        assertThat(membership.refusalMessage(PEER, HandshakeRefusal.WRONG_MEMBER))
                .contains("--initial-cluster");
    }

    @Test
    void aVoterMayStartAgainWithAnEmptyDirectoryBeforeTheFirstElection() {
        membership.accepted(PEER, FIRST);
        membership.roleChanged(PRE_VOTE);
        assertThat(network.known.hasOtherDirectory(PEER, SECOND)).isFalse();

        membership.accepted(PEER, SECOND);
        membership.roleChanged(CANDIDATE);

        assertThat(network.known.hasOtherDirectory(PEER, SECOND)).isFalse();
        assertThat(network.known.hasOtherDirectory(PEER, FIRST)).isTrue();
    }

    @Test
    void aVoterIsRefusedWithAnotherDirectoryOnceItMayHaveVoted() {
        membership.accepted(PEER, FIRST);

        membership.roleChanged(CANDIDATE);

        assertThat(network.known.hasOtherDirectory(PEER, SECOND)).isTrue();
        assertThat(network.known.hasStarted(PEER)).isTrue();
    }

    @Test
    void aVoterThatConnectsToAFollowerIsRefusedLaterWithAnotherDirectory() {
        membership.roleChanged(FOLLOWER);

        membership.accepted(PEER, FIRST);

        assertThat(network.known.hasOtherDirectory(PEER, SECOND)).isTrue();
    }

    /// It becomes a voter only after its directory is published.
    @Test
    void aNewMemberMayStartAgainWithAnEmptyDirectory() {
        membership.roleChanged(FOLLOWER);

        membership.accepted(LEARNER, FIRST);

        assertThat(network.known.hasOtherDirectory(LEARNER, SECOND)).isFalse();
    }
}
