package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.Outcome.Reason;
import io.althing.raft.membership.MemberId;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MembershipChange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members are added, removed and replaced while the cluster serves requests.
@Tag("extended")
class MembershipChangeTest {
    private static final MemberId NEW = new MemberId(20);
    private static final long SECOND = VirtualCluster.SECOND;
    private static final long CONNECTED_MIN = 6 * SECOND;

    @TempDir
    Path root;

    /// Starts this many initial members. Returns when all have published their data and have been
    /// connected long enough for membership changes.
    private VirtualCluster cluster(long seed, int members, long flushEntries) {
        VirtualCluster cluster = new VirtualCluster(root, seed, members, flushEntries);
        cluster.awaitLeader();
        boolean areKnown = cluster.virtualEnvironment.run(
                20 * SECOND,
                () -> cluster.members().stream()
                        .flatMap(member -> member.members().stream())
                        .noneMatch(member -> member.name().isEmpty()));
        assertThat(areKnown).isTrue();
        cluster.virtualEnvironment.run(CONNECTED_MIN, () -> false);
        return cluster;
    }

    private static Outcome<CommandResult> change(VirtualCluster cluster, MemberId at, MembershipChange command) {
        VirtualCluster.Pending<CommandResult> pending = new VirtualCluster.Pending<>();
        cluster.member(at).changeMembers(Caller.ANONYMOUS, command, pending::set);
        return cluster.await(pending);
    }

    private static MembershipChange add(MemberId id) {
        return new MembershipChange.Add(id.value(), VirtualCluster.urls(id), false, 1);
    }

    private static MembershipChange addLearner(MemberId id) {
        return new MembershipChange.Add(id.value(), VirtualCluster.urls(id), true, 1);
    }

    private static CommandResult resultOf(Outcome<CommandResult> outcome) {
        return switch (outcome) {
            case Outcome.Answered<CommandResult>(var commandResult) -> commandResult;
            case Outcome.Unavailable<CommandResult> other -> throw new AssertionError("answered " + other);
        };
    }

    private static void assertDone(Outcome<CommandResult> outcome) {
        assertThat(resultOf(outcome)).isInstanceOf(CommandResult.Done.class);
    }

    private static void assertRefused(Outcome<CommandResult> outcome, Reason reason) {
        assertThat(outcome).isEqualTo(new Outcome.Unavailable<>(reason, true));
    }

    private static void assertFailed(Outcome<CommandResult> outcome, CommandResult.Failure failure) {
        assertThat(resultOf(outcome))
                .isInstanceOfSatisfying(
                        CommandResult.Failed.class,
                        failed -> assertThat(failed.failure()).isEqualTo(failure));
    }

    private static List<Long> voters(VirtualCluster cluster, MemberId at) {
        return cluster.member(at).members().stream()
                .filter(member -> !member.isLearner())
                .map(Member.MemberView::id)
                .toList();
    }

    private static boolean isVoter(VirtualCluster cluster, MemberId id) {
        return cluster.members().stream()
                .allMatch(member ->
                        member.members().stream().anyMatch(each -> each.id() == id.value() && !each.isLearner()));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void anAddedMemberReceivesAllDataAndBecomesAVoter(long seed) {
        VirtualCluster cluster = cluster(seed, 3, seed % 2 == 0 ? 5 : 1000);
        MemberId leader = cluster.awaitLeader();
        for (int i = 0; i < 30; i++) {
            cluster.put(leader, "k" + i, "v" + i);
        }
        assertDone(change(cluster, cluster.follower(leader), add(NEW)));
        assertThat(voters(cluster, leader)).hasSize(3);

        cluster.join(NEW);

        assertThat(cluster.virtualEnvironment.run(30 * SECOND, () -> isVoter(cluster, NEW)))
                .isTrue();
        assertThat(cluster.get(NEW, "k29")).isEqualTo("v29");
        assertThat(cluster.put(NEW, "from", "the new one")).isInstanceOf(Outcome.Answered.class);
        assertThat(cluster.virtualEnvironment.run(
                        30 * SECOND,
                        () -> cluster.members().stream()
                                        .map(member -> member.status().appliedIndex() + "/"
                                                + member.status().stateHash())
                                        .distinct()
                                        .count()
                                == 1))
                .isTrue();
        assertThat(cluster.member(leader).members())
                .filteredOn(member -> member.id() == NEW.value())
                .allSatisfy(member -> assertThat(member.name()).isEqualTo("m" + NEW));
    }

    @ParameterizedTest
    @ValueSource(longs = {31, 32, 33})
    void aLostMemberIsReplacedWhileTheOthersServeRequests(long seed) {
        VirtualCluster cluster = cluster(seed, 3, 5);
        MemberId lost = seed % 2 == 0 ? cluster.awaitLeader() : cluster.follower(cluster.awaitLeader());
        cluster.put(lost, "k", "v");
        cluster.crash(lost);
        MemberId leader = cluster.awaitLeader();
        assertDone(change(
                cluster, leader, new MembershipChange.Replace(lost.value(), NEW.value(), VirtualCluster.urls(NEW))));
        assertThat(voters(cluster, leader)).as("until the new one is ready").contains(lost.value());

        cluster.join(NEW);

        assertThat(cluster.virtualEnvironment.run(
                        30 * SECOND,
                        () -> isVoter(cluster, NEW)
                                && !voters(cluster, cluster.awaitLeader()).contains(lost.value())))
                .isTrue();
        assertThat(cluster.get(NEW, "k")).isEqualTo("v");
        assertThat(voters(cluster, leader)).hasSize(3);
    }

    @Test
    void aLeaderIsReplacedWhileItServesRequests() {
        VirtualCluster cluster = cluster(34, 3, 5);
        MemberId leader = cluster.awaitLeader();
        assertDone(change(
                cluster, leader, new MembershipChange.Replace(leader.value(), NEW.value(), VirtualCluster.urls(NEW))));
        cluster.join(NEW);
        assertThat(cluster.virtualEnvironment.run(30 * SECOND, () -> cluster.stopReason(leader) != null))
                .isTrue();
        assertThat(voters(cluster, cluster.awaitLeader())).hasSize(3).contains(NEW.value());
    }

    @Test
    void onlyAStoppedMemberWithTheRightDirectoryIsReplaced() {
        VirtualCluster cluster = cluster(35, 3, 5);
        MemberId leader = cluster.awaitLeader();
        MemberId lost = cluster.follower(leader);
        UUID directory = UUID.fromString(
                cluster.member(leader).store().membership().member(lost.value()).directory());
        assertThat(requestReplacement(cluster, leader, lost, directory)).contains("is running");
        cluster.crash(lost);
        cluster.virtualEnvironment.run(SECOND, () -> false);
        assertThat(requestReplacement(cluster, leader, lost, new UUID(1, 2))).contains("no member");
        assertThat(requestReplacement(cluster, leader, lost, directory)).isEmpty();
        assertThat(requestReplacement(cluster, leader, lost, directory))
                .as("requested again")
                .isEmpty();
        assertThat(cluster.member(leader)
                        .store()
                        .membership()
                        .replacementOf(lost.value())
                        .peerUrls())
                .isEqualTo(VirtualCluster.urls(lost));
    }

    private static String requestReplacement(VirtualCluster cluster, MemberId at, MemberId lost, UUID directory) {
        List<String> answers = new ArrayList<>();
        cluster.member(at).memberReplacements().request(lost, directory, answers::add);
        cluster.virtualEnvironment.run(30 * SECOND, () -> !answers.isEmpty());
        return answers.getFirst();
    }

    @Test
    void anAddedMemberThatNeverStartsDoesNoHarm() {
        VirtualCluster cluster = cluster(6, 1, 1000);
        MemberId only = cluster.awaitLeader();
        assertDone(change(cluster, only, add(NEW)));
        cluster.virtualEnvironment.run(30 * SECOND, () -> false);
        assertThat(cluster.put(only, "a", "1")).isInstanceOf(Outcome.Answered.class);
        assertThat(cluster.member(only).members())
                .filteredOn(member -> member.id() == NEW.value())
                .allMatch(Member.MemberView::isLearner);
        assertRefused(change(cluster, only, add(new MemberId(21))), Reason.NOT_ENOUGH_STARTED);
        assertDone(change(cluster, only, new MembershipChange.Remove(NEW.value())));
        assertThat(cluster.member(only).members()).hasSize(1);
    }

    @Test
    void aLearnerStaysALearnerUntilItIsPromoted() {
        VirtualCluster cluster = cluster(7, 3, 1000);
        MemberId leader = cluster.awaitLeader();
        MemberId follower = cluster.follower(leader);
        assertDone(change(cluster, leader, addLearner(NEW)));
        assertFailed(change(cluster, leader, addLearner(new MemberId(21))), CommandResult.Failure.TOO_MANY_LEARNERS);
        assertRefused(change(cluster, follower, new MembershipChange.Promote(NEW.value())), Reason.LEARNER_NOT_READY);
        cluster.join(NEW);
        cluster.virtualEnvironment.run(20 * SECOND, () -> false);
        assertThat(voters(cluster, follower)).hasSize(3);
        assertThat(cluster.member(NEW).status().isLearner()).isTrue();

        assertDone(change(cluster, follower, new MembershipChange.Promote(NEW.value())));

        assertThat(voters(cluster, follower)).contains(NEW.value());
        assertRefused(change(cluster, leader, new MembershipChange.Promote(NEW.value())), Reason.NOT_A_LEARNER);
    }

    @ParameterizedTest
    @ValueSource(longs = {8, 9, 10, 11})
    void aRemovedMemberStopsAndALeaderTransfersLeadershipFirst(long seed) {
        VirtualCluster cluster = cluster(seed, 3, 1000);
        MemberId leader = cluster.awaitLeader();
        MemberId receiver = cluster.follower(leader);
        MemberId removed = seed % 2 == 0 ? leader : receiver;

        assertDone(change(cluster, receiver, new MembershipChange.Remove(removed.value())));

        assertThat(cluster.virtualEnvironment.run(20 * SECOND, () -> cluster.stopReason(removed) != null))
                .isTrue();
        assertThat(cluster.stopReason(removed)).contains("was removed from the cluster");
        MemberId next = cluster.awaitLeader();
        assertThat(voters(cluster, next)).hasSize(2).doesNotContain(removed.value());
        assertThat(cluster.put(next, "a", "1")).isInstanceOf(Outcome.Answered.class);
        assertFailed(change(cluster, next, add(removed)), CommandResult.Failure.MEMBER_ID_EXISTS);
        assertFailed(
                change(cluster, next, new MembershipChange.Remove(removed.value())),
                CommandResult.Failure.MEMBER_NOT_FOUND);
    }

    @Test
    void aRemovalThatWouldLeaveNoMajorityIsRefused() {
        VirtualCluster cluster = cluster(12, 3, 1000);
        MemberId leader = cluster.awaitLeader();
        MemberId crashed = cluster.follower(leader);
        cluster.put(leader, "a", "1");
        cluster.virtualEnvironment.run(2 * SECOND, () -> false);
        cluster.crash(crashed);
        MemberId running = cluster.follower(leader);
        cluster.virtualEnvironment.run(SECOND, () -> false);
        assertRefused(change(cluster, leader, new MembershipChange.Remove(running.value())), Reason.UNHEALTHY);
        assertDone(change(cluster, leader, new MembershipChange.Remove(crashed.value())));
        assertThat(cluster.put(leader, "a", "2")).isInstanceOf(Outcome.Answered.class);
    }

    @Test
    void membersChangeOnlyOnceAMajorityHasBeenConnectedForSomeTime() {
        VirtualCluster cluster = new VirtualCluster(root, 21, 3, 1000);
        MemberId leader = cluster.awaitLeader();
        MemberId follower = cluster.follower(leader);
        // All members have started and published their data by then.
        cluster.virtualEnvironment.run(2 * SECOND, () -> false);
        assertRefused(change(cluster, leader, add(NEW)), Reason.UNHEALTHY);
        assertRefused(change(cluster, leader, addLearner(NEW)), Reason.UNHEALTHY);
        assertRefused(change(cluster, leader, new MembershipChange.Remove(follower.value())), Reason.UNHEALTHY);

        cluster.virtualEnvironment.run(CONNECTED_MIN, () -> false);
        assertDone(change(cluster, leader, addLearner(NEW)));
        assertDone(change(cluster, leader, new MembershipChange.Remove(NEW.value())));

        cluster.crash(follower);
        cluster.virtualEnvironment.run(CONNECTED_MIN, () -> false);
        assertRefused(change(cluster, leader, addLearner(new MemberId(21))), Reason.UNHEALTHY);
        assertRefused(change(cluster, leader, add(new MemberId(21))), Reason.UNHEALTHY);
        cluster.start(follower);
        cluster.virtualEnvironment.run(SECOND, () -> false);
        assertRefused(change(cluster, leader, new MembershipChange.Remove(follower.value())), Reason.UNHEALTHY);
        cluster.virtualEnvironment.run(CONNECTED_MIN, () -> false);
        assertDone(change(cluster, leader, new MembershipChange.Remove(follower.value())));
    }

    @Test
    void theLastMemberCannotBeRemoved() {
        VirtualCluster cluster = cluster(13, 1, 1000);
        MemberId only = cluster.awaitLeader();
        assertRefused(change(cluster, only, new MembershipChange.Remove(only.value())), Reason.NOT_ENOUGH_STARTED);
    }

    @Test
    void withoutTheCheckMembersChangeAtOnceAndTheLastVoterStays() {
        VirtualCluster cluster = cluster(22, 1, 1000);
        MemberId only = cluster.awaitLeader();
        cluster.crash(only);
        cluster.connectedMin = null;
        cluster.start(only);
        cluster.awaitLeader();
        assertDone(change(cluster, only, add(NEW)));
        assertDone(change(cluster, only, add(new MemberId(21))));
        assertRefused(change(cluster, only, new MembershipChange.Remove(only.value())), Reason.NOT_ENOUGH_STARTED);
        assertThat(cluster.put(only, "a", "1")).isInstanceOf(Outcome.Answered.class);
    }

    @Test
    void duplicateUrlsAndUnknownMembersAreRefused() {
        VirtualCluster cluster = cluster(14, 3, 1000);
        MemberId leader = cluster.awaitLeader();
        MembershipChange twice = new MembershipChange.Add(30, VirtualCluster.urls(new MemberId(2)), true, 1);
        assertFailed(change(cluster, leader, twice), CommandResult.Failure.PEER_URLS_EXIST);
        assertFailed(change(cluster, leader, new MembershipChange.Remove(30)), CommandResult.Failure.MEMBER_NOT_FOUND);
        assertFailed(change(cluster, leader, new MembershipChange.Promote(30)), CommandResult.Failure.MEMBER_NOT_FOUND);
        assertFailed(
                change(cluster, leader, new MembershipChange.Update(30, List.of("http://127.0.0.1:1"))),
                CommandResult.Failure.MEMBER_NOT_FOUND);
        assertDone(change(cluster, leader, new MembershipChange.Update(2, List.of("http://127.0.0.1:7"))));
        assertThat(cluster.member(leader).members())
                .filteredOn(member -> member.id() == 2)
                .allSatisfy(member -> assertThat(member.peerUrls()).containsExactly("http://127.0.0.1:7"));
    }

    @ParameterizedTest
    @ValueSource(longs = {15, 16, 17, 18, 19, 20})
    void aMembershipChangeCompletesAfterALeaderCrash(long seed) {
        VirtualCluster cluster = cluster(seed, 3, 1000);
        MemberId leader = cluster.awaitLeader();
        MemberId receiver = cluster.follower(leader);
        cluster.virtualEnvironment.run(2 * SECOND, () -> false);
        VirtualCluster.Pending<CommandResult> pending = new VirtualCluster.Pending<>();
        cluster.member(receiver).changeMembers(Caller.ANONYMOUS, add(NEW), pending::set);
        cluster.virtualEnvironment.run(seed % 6 * 30_000_000L, () -> false);
        cluster.crash(leader);
        assertDone(cluster.await(pending));
        cluster.join(NEW);
        assertThat(cluster.virtualEnvironment.run(30 * SECOND, () -> isVoter(cluster, NEW)))
                .isTrue();
        cluster.start(leader);
        assertThat(cluster.put(leader, "a", "1")).isInstanceOf(Outcome.Answered.class);
    }
}
