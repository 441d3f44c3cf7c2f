package io.althing.node.runtime;

import static io.althing.node.runtime.VirtualCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.commit.CommitNotices;
import io.althing.node.environment.PeerMessage;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.StoreWatcher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts the wake-ups of a put at an ordinary rate, and checks that saving them delays no client.
/// All times are virtual.
@Tag("extended")
class WakeUpsTest {
    private static final long MILLI = 1_000_000L;

    /// More than the longest time that a virtual message needs.
    private static final long MESSAGE_NANOS = 11 * MILLI / 10;

    private static final long SYNC_NANOS = MILLI / 2;

    /// A forwarded write needs four messages and a sync.
    private static final long PROMPT_NANOS = 4 * MESSAGE_NANOS + SYNC_NANOS;

    private static final long PUT_EVERY_NANOS = 8 * MILLI;
    private static final KeyRange KEY = KeyRange.single(Bytes.utf8("key"));

    @TempDir
    Path root;

    private VirtualCluster cluster;
    private MemberId leader;
    private MemberId follower;

    private void start(int featureLevel) {
        cluster = new VirtualCluster(root, 1, 3, 100_000, featureLevel);
        cluster.journalDelayNanos = _ -> SYNC_NANOS;
        leader = cluster.awaitLeader();
        follower = cluster.follower(leader);
        pause(2 * SECOND);
    }

    private void pause(long nanos) {
        cluster.virtualEnvironment.run(nanos, () -> false);
    }

    private void putSteadily(long nanos) {
        for (long passed = 0; passed < nanos; passed += PUT_EVERY_NANOS) {
            cluster.putLater(leader, "key", "value", 0);
            pause(PUT_EVERY_NANOS);
        }
    }

    /// Writes until the followers allow the delay, and shows that they do.
    private void putUntilCommitsAreLate() {
        putSteadily(34 * SECOND / 10);
        // A heartbeat or the timer can end the delay of one put early, but not that of two in a row.
        assertThat(Math.max(lagOfPut(), lagOfPut())).isGreaterThan(PROMPT_NANOS);
    }

    private long lagOfPut() {
        cluster.put(leader, "key", "value");
        return lag();
    }

    /// Returns how long the follower needs to apply all that the leader has applied now.
    private long lag() {
        long index = cluster.member(leader).status().appliedIndex();
        long beganNanos = cluster.virtualEnvironment.nowNanos();
        cluster.virtualEnvironment.run(
                SECOND, () -> cluster.member(follower).status().appliedIndex() >= index);
        return cluster.virtualEnvironment.nowNanos() - beganNanos;
    }

    private double batchesPerPut(String thread) {
        long before = batches(thread);
        putSteadily(100 * PUT_EVERY_NANOS);
        return (batches(thread) - before) / 100.0;
    }

    private long batches(String thread) {
        return cluster.members().stream()
                .mapToLong(member ->
                        member.metrics().batchDurations(thread).values().count())
                .sum();
    }

    @Test
    void aPutWakesFewThreadsAndIdleFollowersLagOnlyBriefly() {
        start(FeatureLevel.NEWEST);
        putUntilCommitsAreLate();

        // The request, two appends and two replies need five. The rest is for timers and late notices.
        assertThat(batchesPerPut("core")).isLessThan(7.5);
        assertThat(batchesPerPut("apply")).isLessThan(2);
        for (int i = 0; i < 10; i++) {
            assertThat(lagOfPut()).isLessThan(CommitNotices.DELAY_NANOS_MAX + PROMPT_NANOS);
        }
    }

    @Test
    void ownWritesLeasesAndLargeValuesReachAFollowerAtOnce() {
        start(FeatureLevel.NEWEST);
        putUntilCommitsAreLate();

        for (int i = 1; i <= 5; i++) {
            cluster.put(leader, "key", "held");
            long beganNanos = cluster.virtualEnvironment.nowNanos();
            cluster.put(follower, "key", "own");
            assertThat(cluster.virtualEnvironment.nowNanos() - beganNanos).isLessThan(PROMPT_NANOS);

            var grant = new VirtualCluster.Pending<CommandResult>();
            cluster.member(leader).write(new Command.GrantLease(i, Duration.ofMinutes(1)), grant::set);
            cluster.await(grant);
            assertThat(lag()).isLessThan(PROMPT_NANOS);

            cluster.put(leader, "key", "large".repeat(1_000));
            assertThat(lag()).isLessThan(PROMPT_NANOS);
        }
    }

    @Test
    void aWatchEndsTheDelayAtOnceAndForAsLongAsItIsOpen() {
        start(FeatureLevel.NEWEST);
        putUntilCommitsAreLate();
        cluster.put(leader, "key", "held");

        try (StoreWatcher _ = cluster.member(follower).watches().open(KEY, 0, true, true, false, () -> {})) {
            assertThat(lag()).isLessThan(PROMPT_NANOS);
            putSteadily(34 * SECOND / 10);
            assertPrompt();
        }
    }

    @Test
    void aLinearizableReadDoesNotWaitForAHeldNotice() {
        start(FeatureLevel.NEWEST);
        putUntilCommitsAreLate();
        cluster.put(leader, "key", "held");
        long beganNanos = cluster.virtualEnvironment.nowNanos();

        assertThat(cluster.get(follower, "key")).isEqualTo("held");

        assertThat(cluster.virtualEnvironment.nowNanos() - beganNanos).isLessThan(PROMPT_NANOS);
    }

    @Test
    void aSerializableReadEndsTheDelay() {
        start(FeatureLevel.NEWEST);
        putUntilCommitsAreLate();
        cluster.put(leader, "key", "held");

        cluster.member(follower).readLocal(RangeQuery.of(KEY), _ -> {});

        assertThat(lag()).isLessThan(PROMPT_NANOS);
        assertPrompt();
    }

    @Test
    void membersOfAnOlderFeatureLevelHearOfEachCommitAndGetNoNewMessage() {
        start(FeatureLevel.SECOND);
        List<PeerMessage> sent = new ArrayList<>();
        cluster.virtualEnvironment.observer = sent::add;

        putSteadily(34 * SECOND / 10);

        assertPrompt();
        assertThat(sent).noneMatch(PeerMessage.CommitDelay.class::isInstance);
    }

    private void assertPrompt() {
        for (int i = 0; i < 5; i++) {
            assertThat(lagOfPut()).isLessThan(PROMPT_NANOS);
        }
    }
}
