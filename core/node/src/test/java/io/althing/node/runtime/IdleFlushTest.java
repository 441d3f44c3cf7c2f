package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.raft.membership.MemberId;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdleFlushTest {
    private static final String VALUE = "v".repeat(100_000);
    private static final int PUTS = 40;

    @TempDir
    Path root;

    private VirtualCluster cluster;
    private MemberId member;

    @BeforeEach
    void writeForTwentySeconds() {
        cluster = new VirtualCluster(root, 1, 1, 1_000_000);
        member = cluster.awaitLeader();
        for (int i = 0; i < PUTS; i++) {
            cluster.virtualEnvironment.run(VirtualCluster.SECOND / 2, () -> false);
            assertThat(cluster.put(member, "k" + i, VALUE)).isInstanceOf(Outcome.Answered.class);
        }
    }

    /// Returns how many keys the store has before the journal is replayed.
    private long keysAfterCrash() {
        cluster.crash(member);
        cluster.start(member);
        return cluster.member(member).store().size().keys();
    }

    @Test
    void aMemberThatWasIdleReplaysNoWrites() {
        cluster.virtualEnvironment.run(3 * VirtualCluster.SECOND, () -> false);
        assertThat(keysAfterCrash()).isEqualTo(PUTS);
    }

    @Test
    void aBusyMemberDoesNotFlushEarly() {
        assertThat(keysAfterCrash()).isZero();
    }
}
