package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.environment.MemberNames;
import io.althing.node.metrics.ElectionMetrics;
import io.althing.raft.RaftEvent;
import io.althing.raft.RaftRole;
import io.althing.raft.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ElectionLoggerTest {
    private static final long SECOND = 1_000_000_000L;
    private static final MemberId SELF = new MemberId(1);
    private static final MemberId OTHER = new MemberId(2);
    private static final MemberNames NAMES =
            new MemberNames(Map.of(OTHER, "m2", new MemberId(3), "m3", new MemberId(4), ""));

    private final List<String> lines = new ArrayList<>();
    private final Logger logger = Logger.getLogger(ElectionLogger.class.getName());
    private final ElectionMetrics electionMetrics = new ElectionMetrics();
    private long nowNanos;
    private final ElectionLogger log = new ElectionLogger("m1", NAMES::nameOf, () -> nowNanos, electionMetrics);

    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord record) {
            lines.add(record.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeEach
    void listen() {
        logger.setUseParentHandlers(false);
        logger.addHandler(handler);
    }

    @AfterEach
    void leave() {
        logger.removeHandler(handler);
        logger.setUseParentHandlers(true);
    }

    private void role(
            RaftRole from,
            RaftRole to,
            long term,
            @Nullable MemberId before,
            @Nullable MemberId leader,
            String reason) {
        log.log(new RaftEvent.RoleChange(from, to, term, before, leader, reason));
    }

    @Test
    void anElectionIsLoggedWithReasonsAndTimes() {
        role(RaftRole.FOLLOWER, RaftRole.FOLLOWER, 4, null, OTHER, "message from the leader");
        lines.clear();
        nowNanos += 10 * SECOND;
        role(RaftRole.FOLLOWER, RaftRole.PRE_CANDIDATE, 4, OTHER, null, "no message");
        log.log(new RaftEvent.VoteReceived(new MemberId(3), 5, true, true));
        role(RaftRole.PRE_CANDIDATE, RaftRole.CANDIDATE, 5, null, null, "a majority granted the pre-vote");
        nowNanos += SECOND / 100;
        log.log(new RaftEvent.VoteReceived(new MemberId(3), 5, false, true));
        role(RaftRole.CANDIDATE, RaftRole.LEADER, 5, null, SELF, "elected");
        assertThat(lines)
                .containsExactly(
                        "event=leader_lost member=m1 term=4 leader=m2 reason=\"no message\"",
                        "event=pre_votes_asked member=m1 term=5 reason=\"no message\"",
                        "event=pre_vote_received member=m1 term=5 voter=m3 answer=granted",
                        "event=campaign member=m1 term=5 reason=\"a majority granted the pre-vote\"",
                        "event=vote_received member=m1 term=5 voter=m3 answer=granted",
                        "event=elected member=m1 term=5 took_ms=10 leaderless_ms=10");
        assertThat(electionMetrics.won.sum()).isEqualTo(1);
        assertThat(electionMetrics.leaderless.values().count()).isEqualTo(2);
    }

    @Test
    void refusedVotesAndTheEndOfLeadershipAreLoggedWithReasons() {
        log.log(new RaftEvent.VoteAnswered(OTHER, 6, false, false, "has voted for 3"));
        role(RaftRole.CANDIDATE, RaftRole.LEADER, 7, null, SELF, "elected");
        role(RaftRole.LEADER, RaftRole.FOLLOWER, 7, SELF, null, "no contact with a majority");
        assertThat(lines)
                .contains(
                        "event=vote_refused member=m1 term=6 candidate=m2 reason=\"has voted for 3\"",
                        "event=stepped_down member=m1 term=7 reason=\"no contact with a majority\"");
        assertThat(electionMetrics.steppedDown.sum()).isEqualTo(1);
    }

    @Test
    void anIsolatedMemberLogsOnePreVotePerMinute() {
        for (int second = 0; second < 600; second++) {
            role(RaftRole.PRE_CANDIDATE, RaftRole.PRE_CANDIDATE, 4, null, null, "no leader is known");
            log.log(new RaftEvent.VoteReceived(OTHER, 5, true, false));
            nowNanos += SECOND;
        }
        assertThat(lines).hasSizeBetween(20, 30);
        assertThat(lines.getLast()).contains(" not_told=");
        assertThat(electionMetrics.preVotes.sum()).isEqualTo(600);
        role(RaftRole.PRE_CANDIDATE, RaftRole.FOLLOWER, 6, null, OTHER, "message from the leader");
        lines.clear();
        role(RaftRole.FOLLOWER, RaftRole.PRE_CANDIDATE, 6, OTHER, null, "no message");
        assertThat(lines).as("a new election is logged in full").hasSize(2);
    }

    @Test
    void repeatedPreVotesAreLoggedOncePerMinuteAndCandidate() {
        for (int second = 0; second < 120; second++) {
            log.log(new RaftEvent.VoteAnswered(OTHER, 5, true, false, "leader 3 is alive"));
            nowNanos += SECOND;
        }
        log.log(new RaftEvent.VoteAnswered(new MemberId(4), 5, true, false, "leader 3 is alive"));
        assertThat(lines).hasSizeBetween(4, 6);
        assertThat(lines.getLast()).as("the id stands in for an unknown name").contains("candidate=4");
    }
}
