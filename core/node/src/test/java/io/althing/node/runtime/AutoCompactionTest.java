package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.node.maintenance.AutoCompaction;
import io.althing.node.maintenance.CompactionPolicy;
import io.althing.raft.membership.MemberId;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs in virtual time, with etcd's intervals.
class AutoCompactionTest {
    private static final long MINUTE = 60 * VirtualCluster.SECOND;

    @TempDir
    Path root;

    private VirtualCluster cluster;

    private MemberId start(int members, CompactionPolicy policy) {
        cluster = new VirtualCluster(root, 40, members, 1_000_000);
        MemberId leader = cluster.awaitLeader();
        put(leader, 5);
        pass(VirtualCluster.SECOND);
        for (int i = 1; i <= members; i++) {
            AutoCompaction.start(
                    cluster.member(new MemberId(i)),
                    cluster.virtualEnvironment.scheduler(new VirtualEnvironment.MemberRun()),
                    cluster.virtualEnvironment::nowNanos,
                    policy);
        }
        return leader;
    }

    private void pass(long nanos) {
        cluster.virtualEnvironment.run(nanos, () -> false);
    }

    private void put(MemberId at, int times) {
        for (int i = 0; i < times; i++) {
            assertThat(cluster.put(at, "k", "v" + i)).isInstanceOf(Outcome.Answered.class);
        }
    }

    private long compacted(MemberId at) {
        return cluster.member(at).store().compactedRevision();
    }

    @Test
    void versionsOlderThanTheRetentionAreCompacted() {
        MemberId only = start(1, new CompactionPolicy.Periodic(Duration.ofMinutes(10)));
        put(only, 5);
        pass(MINUTE * 3 / 2);
        long early = cluster.member(only).status().revision();
        put(only, 5);
        pass(8 * MINUTE);
        assertThat(compacted(only)).as("before the first retention is over").isNegative();
        pass(2 * MINUTE);
        assertThat(compacted(only)).isPositive().isLessThanOrEqualTo(early);
        pass(10 * MINUTE);
        assertThat(compacted(only))
                .isEqualTo(cluster.member(only).status().revision())
                .isEqualTo(early + 5);
    }

    @Test
    @Tag("extended")
    void withALongRetentionCompactionRunsEveryHour() {
        MemberId only = start(1, new CompactionPolicy.Periodic(Duration.ofHours(3)));
        long[] atHour = new long[6];
        for (int hour = 0; hour < 6; hour++) {
            atHour[hour] = cluster.member(only).status().revision();
            put(only, 10);
            pass(60 * MINUTE);
            if (hour < 2) {
                assertThat(compacted(only)).as("hour %d", hour).isNegative();
            }
        }
        assertThat(compacted(only)).isBetween(atHour[2], atHour[4]);
    }

    @Test
    void theLastRevisionsAreKept() {
        MemberId only = start(1, new CompactionPolicy.Revisions(20));
        put(only, 10);
        pass(6 * MINUTE);
        assertThat(compacted(only)).as("fewer revisions than are kept").isNegative();
        put(only, 15);
        long revision = cluster.member(only).status().revision();
        pass(5 * MINUTE);
        assertThat(compacted(only)).isEqualTo(revision - 20);
    }

    @Test
    @Tag("extended")
    void theNextLeaderContinuesTheRetentionPeriod() {
        MemberId leader = start(3, new CompactionPolicy.Periodic(Duration.ofMinutes(10)));
        long early = cluster.member(leader).status().revision();
        pass(9 * MINUTE);
        cluster.crash(leader);
        MemberId next = cluster.awaitLeader();
        put(next, 5);
        pass(3 * MINUTE);
        assertThat(compacted(next)).isEqualTo(early);
    }

    @Test
    void compactionWorksWithAuthenticationEnabled() {
        MemberId only = start(1, new CompactionPolicy.Revisions(1));
        for (AuthChange step : new AuthChange[] {
            new AuthChange.AddUser("root", "hash"),
            new AuthChange.AddRole("root"),
            new AuthChange.GrantRole("root", "root"),
            new AuthChange.Enable(Bytes.EMPTY)
        }) {
            VirtualCluster.Pending<CommandResult> done = new VirtualCluster.Pending<>();
            put(only, 2);
            cluster.member(only).write(step, done::set);
            assertThat(cluster.await(done)).isInstanceOf(Outcome.Answered.class);
        }
        pass(6 * MINUTE);
        assertThat(compacted(only)).isPositive();
    }
}
