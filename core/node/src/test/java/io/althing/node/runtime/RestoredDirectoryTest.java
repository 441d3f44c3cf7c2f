package io.althing.node.runtime;

import static io.althing.node.runtime.VirtualCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A member starts on an old copy of its data directory, as after the revert of a virtual machine.
class RestoredDirectoryTest {
    @TempDir
    Path root;

    /// The copy is that of a leader, and ends with an entry that was never committed.
    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.SECOND, FeatureLevel.NEWEST})
    void aStaleEntryOfTheCopyIsReplacedAndNeverCommitted(int featureLevel) throws IOException {
        var cluster = new VirtualCluster(root, 92, 3, 1_000, featureLevel);
        MemberId first = cluster.awaitLeader();
        cluster.put(first, "early", "1");
        pass(cluster, 2);
        List<MemberId> followers = others(first);
        followers.forEach(cluster::crash);
        cluster.putLater(first, "never", "1", 0);
        cluster.virtualEnvironment.run(SECOND / 10, () -> false);
        cluster.crash(first);
        Closeable oldCopy = cluster.copyData(first);
        followers.forEach(cluster::start);
        MemberId leader = cluster.awaitLeader();
        cluster.start(first);
        putKeys(cluster, leader, 8);
        pass(cluster, 2);
        cluster.crash(first);
        oldCopy.close();

        cluster.start(first);
        pass(cluster, 3);
        assertThat(cluster.put(leader, "later", "1")).isInstanceOf(Outcome.Answered.class);
        pass(cluster, 1);

        assertThat(cluster.stopReason(first)).isNull();
        assertThat(cluster.get(first, "never")).isNull();
        assertThat(cluster.get(first, "key7")).isEqualTo("1");
    }

    /// Only the old leader has the writes that the restored member has acknowledged. The third member
    /// lacks them, but it has heard of the restored member's progress, also before its own restart.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatHasForgottenWritesElectsNoLeaderWithoutThem(boolean isWitnessRestarted) throws IOException {
        var cluster = new VirtualCluster(root, 93, 3, 1_000);
        MemberId keeper = cluster.awaitLeader();
        pass(cluster, 2);
        MemberId restored = others(keeper).getFirst();
        MemberId witness = others(keeper).getLast();
        cluster.crash(restored);
        Closeable oldCopy = cluster.copyData(restored);
        cluster.start(restored);
        cluster.put(keeper, "early", "1");
        pass(cluster, 2);
        cluster.virtualEnvironment.isolate(witness, true);
        putKeys(cluster, keeper, 8);
        cluster.crash(keeper);
        cluster.crash(restored);
        oldCopy.close();
        if (isWitnessRestarted) {
            cluster.crash(witness);
            cluster.start(witness);
        }
        cluster.virtualEnvironment.isolate(witness, false);

        cluster.start(restored);
        pass(cluster, 10);
        assertThat(cluster.members()).allMatch(member -> member.status().leaderId() == 0);

        // A restart does not end the abstention.
        cluster.crash(restored);
        cluster.start(restored);
        pass(cluster, 10);
        assertThat(cluster.members()).allMatch(member -> member.status().leaderId() == 0);

        cluster.start(keeper);
        assertThat(cluster.awaitLeader()).isEqualTo(keeper);
        assertThat(cluster.get(restored, "key7")).isEqualTo("1");

        // The member has rejoined, so it counts again.
        pass(cluster, 2);
        cluster.crash(keeper);
        assertThat(cluster.put(cluster.awaitLeader(), "later", "1")).isInstanceOf(Outcome.Answered.class);
    }

    /// The member that knows of the forgotten writes is slower to connect than the one that does not.
    @Test
    void aStartingMemberWaitsForAllPeersBeforeItVotes() throws IOException {
        var cluster = new VirtualCluster(root, 94, 3, 1_000);
        MemberId keeper = cluster.awaitLeader();
        pass(cluster, 2);
        MemberId restored = others(keeper).getFirst();
        MemberId behind = others(keeper).getLast();
        cluster.crash(behind);
        cluster.crash(restored);
        Closeable oldCopy = cluster.copyData(restored);
        cluster.start(restored);
        putKeys(cluster, cluster.awaitLeader(), 8);
        pass(cluster, 1);
        cluster.crash(restored);
        cluster.crash(keeper);
        oldCopy.close();

        cluster.start(restored);
        cluster.start(behind);
        cluster.virtualEnvironment.run(SECOND * 7 / 10, () -> false);
        cluster.start(keeper);

        assertThat(cluster.get(cluster.awaitLeader(), "key7")).isEqualTo("1");
        pass(cluster, 3);
        assertThat(cluster.members()).hasSize(3);
    }

    /// The restored member elects a leader with a member that has not heard of it since the copy was
    /// taken. No design can prevent that. The third member then has the last copy of acknowledged writes.
    ///
    /// @param newWrites the writes of the new leader; fewer or more than the ten that it has lost
    /// @param isFlushed whether the third member's store has the lost writes, and not only its journal
    /// @param isSameTerm whether the new leader gets the term in which the lost writes were made
    @ParameterizedTest
    @CsvSource({
        "0, false, false", "3, false, false", "30, false, false", "0, true, false", "3, true, false",
        "30, true, false", "0, false, true", "3, false, true", "0, true, true", "3, true, true",
        "30, false, true", "30, true, true"
    })
    @Tag("extended")
    void theMemberWithTheLastCopyStopsAndKeepsIt(int newWrites, boolean isFlushed, boolean isSameTerm)
            throws IOException {
        var cluster = new VirtualCluster(root, 91, 3, 1_000);
        MemberId first = cluster.awaitLeader();
        cluster.put(first, "early", "1");
        cluster.virtualEnvironment.run(SECOND, () -> false);
        MemberId restored = cluster.follower(first);
        cluster.crash(restored);
        Closeable oldCopy = cluster.copyData(restored);
        MemberId other = cluster.follower(first);
        MemberId behind = isSameTerm ? first : other;
        MemberId keeper = isSameTerm ? other : first;
        cluster.start(restored);
        cluster.crash(behind);
        cluster.awaitLeader();
        for (int i = 0; i < 10; i++) {
            assertThat(cluster.put(keeper, "lost" + i, "1")).isInstanceOf(Outcome.Answered.class);
        }
        cluster.virtualEnvironment.run(SECOND, () -> false);
        long lostTerm = cluster.member(keeper).store().applied().term();
        if (isFlushed) {
            cluster.member(keeper).store().flush();
        }
        cluster.crash(keeper);
        cluster.crash(restored);
        oldCopy.close();
        cluster.start(restored);
        cluster.start(behind);
        MemberId leader = cluster.awaitLeader();
        for (int i = 0; i < newWrites; i++) {
            cluster.put(leader, "new" + i, "1");
        }
        assertThat(cluster.get(leader, "lost0")).isNull();
        assertThat(cluster.member(leader).store().applied().term() == lostTerm).isEqualTo(isSameTerm);

        // The second start shows that the first one has changed nothing. A server reads before it serves clients.
        for (int start = 0; start < 2; start++) {
            cluster.start(keeper);
            cluster.member(keeper).read(RangeQuery.of(KeyRange.single(Bytes.utf8("early"))), _ -> {});
            cluster.virtualEnvironment.run(5 * SECOND, () -> false);
            assertThat(cluster.members()).hasSize(2);
            assertThat(cluster.stopReason(keeper)).contains("When the leader lacks committed writes");
        }
        assertThat(cluster.put(leader, "later", "1")).isInstanceOf(Outcome.Answered.class);
    }

    /// The member with the old copy is down when the one with the last copy returns.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLastCopyIsKeptWithoutTheRestoredMember(boolean hasStoppedBefore) throws IOException {
        var cluster = new VirtualCluster(root, 95, 3, 1_000);
        MemberId keeper = cluster.awaitLeader();
        pass(cluster, 2);
        MemberId restored = others(keeper).getFirst();
        MemberId behind = others(keeper).getLast();
        cluster.crash(behind);
        Closeable oldCopy = cluster.copyData(restored);
        putKeys(cluster, keeper, 8);
        pass(cluster, 1);
        cluster.crash(restored);
        cluster.crash(keeper);
        oldCopy.close();
        cluster.start(restored);
        cluster.start(behind);
        cluster.put(cluster.awaitLeader(), "new", "1");
        if (hasStoppedBefore) {
            cluster.start(keeper);
            pass(cluster, 3);
        }
        cluster.crash(restored);
        cluster.crash(behind);

        cluster.start(behind);
        cluster.start(keeper);
        pass(cluster, 10);

        assertThat(cluster.stopReason(keeper))
                .startsWith(hasStoppedBefore ? "this member has stopped before" : "the leader lacks committed writes");
    }

    private static List<MemberId> others(MemberId member) {
        return Stream.of(1, 2, 3)
                .map(MemberId::new)
                .filter(id -> !id.equals(member))
                .toList();
    }

    private static void putKeys(VirtualCluster cluster, MemberId at, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(cluster.put(at, "key" + i, "1")).isInstanceOf(Outcome.Answered.class);
        }
    }

    private static void pass(VirtualCluster cluster, int seconds) {
        cluster.virtualEnvironment.run(seconds * SECOND, () -> false);
    }
}
