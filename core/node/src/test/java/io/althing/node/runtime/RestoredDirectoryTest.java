package io.althing.node.runtime;

import static io.althing.node.runtime.VirtualCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.raft.membership.MemberId;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A member runs on an old copy of its data directory, and elects a leader with a member that is
/// behind. The third member then has the last copy of acknowledged writes.
class RestoredDirectoryTest {
    @TempDir
    Path root;

    /// @param newWrites the writes of the new leader; fewer or more than the ten that it has lost
    /// @param isFlushed whether the third member's store has the lost writes, and not only its journal
    /// @param isSameTerm whether the new leader gets the term in which the lost writes were made
    @ParameterizedTest
    @CsvSource({
        "0, false, false", "3, false, false", "30, false, false", "0, true, false", "3, true, false",
        "30, true, false", "0, false, true", "3, false, true", "0, true, true", "3, true, true"
    })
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
            assertThat(cluster.stopReason(keeper)).contains("the leader lacks committed writes");
        }
        assertThat(cluster.put(leader, "later", "1")).isInstanceOf(Outcome.Answered.class);
    }
}
