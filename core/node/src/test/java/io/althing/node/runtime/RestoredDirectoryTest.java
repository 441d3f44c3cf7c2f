package io.althing.node.runtime;

import static io.althing.node.runtime.VirtualCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.raft.membership.MemberId;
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

    /// @param newWrites the writes of the new leader; fewer or more than it has lost
    /// @param isFlushed whether the third member's store has the lost writes, and not only its journal
    @ParameterizedTest
    @CsvSource({"0, false", "3, false", "30, false", "0, true", "3, true", "30, true"})
    void theMemberWithTheLastCopyStopsAndKeepsIt(int newWrites, boolean isFlushed) throws IOException {
        var cluster = new VirtualCluster(root, 91, 3, 1_000);
        MemberId keeper = cluster.awaitLeader();
        cluster.put(keeper, "early", "1");
        MemberId behind = cluster.follower(keeper);
        cluster.crash(behind);
        MemberId restored = cluster.follower(keeper);
        cluster.crash(restored);
        Closeable oldCopy = cluster.copyData(restored);
        cluster.start(restored);
        assertThat(cluster.awaitLeader()).isEqualTo(keeper);
        for (int i = 0; i < 10; i++) {
            assertThat(cluster.put(keeper, "lost" + i, "1")).isInstanceOf(Outcome.Answered.class);
        }
        cluster.virtualEnvironment.run(SECOND, () -> false);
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

        // The second start shows that the first one has changed nothing.
        for (int start = 0; start < 2; start++) {
            cluster.start(keeper);
            cluster.virtualEnvironment.run(5 * SECOND, () -> false);
            assertThat(cluster.members()).hasSize(2);
            assertThat(cluster.stopReason(keeper)).contains("the leader lacks committed writes");
        }
        assertThat(cluster.put(leader, "later", "1")).isInstanceOf(Outcome.Answered.class);
    }
}
