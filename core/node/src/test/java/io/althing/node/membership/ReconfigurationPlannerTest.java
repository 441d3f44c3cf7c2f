package io.althing.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.membership.ReconfigurationPlanner.Step;
import io.althing.raft.Raft.PeerProgress;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MemberRecord.VotingStatus;
import io.althing.store.cluster.MembershipState;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Each single step towards the wanted membership must be safe. Member 1 is the leader.
class ReconfigurationPlannerTest {
    private static final long CAUGHT_UP = 100;

    private final SortedMap<MemberId, PeerProgress> progress = new TreeMap<>();
    private MembershipState wanted = MembershipState.NONE;

    private static MemberId id(long id) {
        return new MemberId(id);
    }

    private static Configuration configuration(List<Long> voters, Long... learners) {
        TreeSet<MemberId> votes = new TreeSet<>();
        voters.forEach(each -> votes.add(id(each)));
        TreeSet<MemberId> learns = new TreeSet<>();
        List.of(learners).forEach(each -> learns.add(id(each)));
        return new Configuration(votes, new TreeSet<>(), learns, new TreeSet<>());
    }

    private void wanted(long id, VotingStatus votingStatus, boolean hasStarted) {
        wanted = wanted.with(new MemberRecord(
                id,
                "m" + id,
                List.of("http://m" + id),
                List.of(),
                hasStarted ? "here" : "",
                votingStatus,
                0,
                1,
                List.of(),
                AuditRecord.RETENTION_MILLIS_DEFAULT));
    }

    private void voters(long... ids) {
        for (long each : ids) {
            wanted(each, VotingStatus.VOTER, true);
        }
    }

    private void active(long id, long matchIndex) {
        progress.put(id(id), new PeerProgress(matchIndex, true));
    }

    private void inactive(long id) {
        progress.put(id(id), new PeerProgress(CAUGHT_UP, false));
    }

    private Step next(Configuration current) {
        return ReconfigurationPlanner.next(id(1), current, wanted, progress, CAUGHT_UP, _ -> false);
    }

    @Test
    void aNewMemberStartsAsALearner() {
        voters(1, 2, 3);
        wanted(4, VotingStatus.VOTER, false);
        assertThat(next(configuration(List.of(1L, 2L, 3L))))
                .isEqualTo(new Step.Change(configuration(List.of(1L, 2L, 3L), 4L)));
    }

    @Test
    void aLearnerVotesOnceItHasStartedAndIsActiveAndCaughtUp() {
        voters(1, 2, 3);
        wanted(4, VotingStatus.VOTER, true);
        Configuration learning = configuration(List.of(1L, 2L, 3L), 4L);
        active(4, CAUGHT_UP - 1);
        assertThat(next(learning)).as("behind").isEqualTo(new Step.Nothing());
        inactive(4);
        assertThat(next(learning)).as("inactive").isEqualTo(new Step.Nothing());
        active(4, CAUGHT_UP);
        assertThat(next(learning)).isEqualTo(new Step.Change(configuration(List.of(1L, 2L, 3L, 4L))));
        wanted(4, VotingStatus.VOTER, false);
        assertThat(next(learning)).as("not started yet").isEqualTo(new Step.Nothing());
        wanted(4, VotingStatus.LEARNER, true);
        assertThat(next(learning)).as("to stay a learner").isEqualTo(new Step.Nothing());
    }

    @Test
    void noVoterIsRemovedWithoutAHealthyMajorityOfTheRest() {
        voters(1, 2, 3);
        wanted = wanted.without(2);
        Configuration three = configuration(List.of(1L, 2L, 3L));
        active(2, CAUGHT_UP);
        inactive(3);
        assertThat(next(three)).isEqualTo(new Step.Nothing());
        active(3, CAUGHT_UP);
        assertThat(next(three)).isEqualTo(new Step.Change(configuration(List.of(1L, 3L))));
        // An inactive voter may be removed.
        inactive(2);
        assertThat(next(three)).isEqualTo(new Step.Change(configuration(List.of(1L, 3L))));
    }

    @Test
    void anAddedAndARemovedMemberChangeInOneStep() {
        voters(1, 2, 3, 4);
        wanted = wanted.without(3);
        active(2, CAUGHT_UP);
        inactive(3);
        active(4, CAUGHT_UP);
        assertThat(next(configuration(List.of(1L, 2L, 3L), 4L)))
                .isEqualTo(new Step.Change(configuration(List.of(1L, 2L, 4L))));
    }

    private void replace(long id, long successor) {
        MemberRecord fresh = wanted.members().get(id).replacement(successor, List.of("http://m" + successor));
        wanted = wanted.with(new MemberRecord(
                successor,
                "m",
                fresh.peerUrls(),
                List.of(),
                "there",
                fresh.votingStatus(),
                fresh.replaces(),
                1,
                List.of(),
                AuditRecord.RETENTION_MILLIS_DEFAULT));
    }

    @Test
    void aReplacedMemberStaysUntilItsSuccessorVotes() {
        voters(1, 2, 3);
        replace(3, 4);
        Configuration three = configuration(List.of(1L, 2L, 3L));
        Configuration learning = configuration(List.of(1L, 2L, 3L), 4L);
        active(2, CAUGHT_UP);
        inactive(3);
        assertThat(next(three)).isEqualTo(new Step.Change(learning));
        active(4, CAUGHT_UP - 1);
        assertThat(next(learning)).isEqualTo(new Step.Nothing());
        active(4, CAUGHT_UP);
        assertThat(next(learning)).isEqualTo(new Step.Change(configuration(List.of(1L, 2L, 4L))));
        assertThat(ReconfigurationPlanner.isReached(learning, wanted)).isFalse();
        Configuration done = configuration(List.of(1L, 2L, 4L));
        assertThat(ReconfigurationPlanner.isReached(done, wanted))
                .as("before the removal is applied")
                .isTrue();
        assertThat(next(done)).isEqualTo(new Step.Nothing());
    }

    @Test
    void aReplacedLeaderTransfersLeadershipOnceItsSuccessorIsReady() {
        voters(1, 2, 3);
        replace(1, 4);
        Configuration learning = configuration(List.of(1L, 2L, 3L), 4L);
        active(2, CAUGHT_UP);
        active(3, CAUGHT_UP);
        inactive(4);
        assertThat(next(learning)).isEqualTo(new Step.Nothing());
        active(4, CAUGHT_UP);
        assertThat(next(learning)).isInstanceOf(Step.TransferLeadership.class);
    }

    @Test
    void aSingleLeaderMakesItsSuccessorAVoterFirst() {
        voters(1);
        replace(1, 4);
        active(4, CAUGHT_UP);
        assertThat(next(configuration(List.of(1L), 4L))).isEqualTo(new Step.Change(configuration(List.of(1L, 4L))));
        assertThat(next(configuration(List.of(1L, 4L)))).isEqualTo(new Step.TransferLeadership(id(4)));
    }

    @Test
    void aLearnerIsReplacedAtOnce() {
        voters(1, 2);
        wanted(3, VotingStatus.LEARNER, true);
        replace(3, 4);
        assertThat(next(configuration(List.of(1L, 2L), 3L)))
                .isEqualTo(new Step.Change(configuration(List.of(1L, 2L), 4L)));
    }

    @Test
    void aRemovedLeaderTransfersLeadershipToTheMostAdvancedVoter() {
        voters(1, 2, 3);
        wanted = wanted.without(1);
        active(2, CAUGHT_UP);
        active(3, CAUGHT_UP + 1);
        assertThat(next(configuration(List.of(1L, 2L, 3L)))).isEqualTo(new Step.TransferLeadership(id(3)));
        inactive(3);
        assertThat(next(configuration(List.of(1L, 2L, 3L)))).isEqualTo(new Step.TransferLeadership(id(2)));
    }

    @Test
    void thereIsNoStepInAJointConfigurationOrWhenTheGoalIsReached() {
        voters(1, 2, 3);
        Configuration three = configuration(List.of(1L, 2L, 3L));
        assertThat(ReconfigurationPlanner.isReached(three, wanted)).isTrue();
        assertThat(next(three)).isEqualTo(new Step.Nothing());
        List<MemberRecord> all = new ArrayList<>(wanted.members().values());
        wanted = MembershipState.of(all).without(3);
        assertThat(ReconfigurationPlanner.isReached(three, wanted)).isFalse();
        Configuration joint = configuration(List.of(1L, 2L, 3L)).nextStepTo(configuration(List.of(1L, 4L, 5L)));
        assertThat(joint.isJoint()).isTrue();
        assertThat(next(joint)).isEqualTo(new Step.Nothing());
    }
}
