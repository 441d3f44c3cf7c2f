package io.althing.node.runtime;

import io.althing.node.environment.MonotonicClock;
import io.althing.node.metrics.ElectionEvent;
import io.althing.node.metrics.ElectionMetrics;
import io.althing.node.metrics.LogThrottle;
import io.althing.raft.RaftEvent;
import io.althing.raft.RaftRole;
import io.althing.raft.membership.MemberId;
import java.util.function.Function;
import jdk.jfr.FlightRecorder;

/// Logs each event of an election on one line, and measures elections. Used on the core thread
/// only.
final class ElectionLogger {
    private static final System.Logger LOG = System.getLogger(ElectionLogger.class.getName());
    private static final double NANOS_PER_MILLI = 1e6;

    private final String member;
    private final Function<MemberId, String> names;
    private final MonotonicClock clock;
    private final ElectionMetrics electionMetrics;
    private final LogThrottle logThrottle = new LogThrottle();
    private boolean isLeaderKnown;
    private long leaderlessSinceNanos;
    private long campaignSinceNanos;

    ElectionLogger(
            String member, Function<MemberId, String> names, MonotonicClock clock, ElectionMetrics electionMetrics) {
        this.member = member;
        this.names = names;
        this.clock = clock;
        this.electionMetrics = electionMetrics;
        this.leaderlessSinceNanos = clock.nanoTime();
    }

    void log(RaftEvent raftEvent) {
        switch (raftEvent) {
            case RaftEvent.RoleChange change -> logRoleChange(change);
            case RaftEvent.VoteAnswered(var candidate, var term, var isPreVote, var isGranted, var reason) -> {
                String event = (isPreVote ? "pre_vote_" : "vote_") + (isGranted ? "granted" : "refused");
                String details = isGranted ? "" : " reason=\"" + reason + "\"";
                logThrottled(
                        event + candidate, event, term, " candidate=" + names.apply(candidate) + details, isPreVote);
            }
            case RaftEvent.VoteReceived(var voter, var term, var isPreVote, var isGranted) -> {
                String event = isPreVote ? "pre_vote_received" : "vote_received";
                String answer = isGranted ? "granted" : "refused";
                logThrottled(
                        event + voter + answer,
                        event,
                        term,
                        " voter=" + names.apply(voter) + " answer=" + answer,
                        isPreVote);
            }
            case RaftEvent.TransferFailed(var to, var term, var reason) ->
                write("transfer_failed", term, " to=" + names.apply(to) + " reason=\"" + reason + "\"");
            case RaftEvent.Rejoined(var barrier) ->
                write("rejoined", barrier.term(), " index=" + barrier.index() + " note=\"this member votes again\"");
            case RaftEvent.HistoryDiffers(var leader, var term, var index) ->
                write("history_differs", term, " leader=" + names.apply(leader) + " index=" + index);
        }
    }

    private void logRoleChange(RaftEvent.RoleChange change) {
        record(change);
        long nowNanos = clock.nanoTime();
        if (change.leaderBefore() != null && change.leader() == null && isLeaderKnown) {
            isLeaderKnown = false;
            leaderlessSinceNanos = nowNanos;
            boolean wasSelf = change.from() == RaftRole.LEADER;
            if (wasSelf) {
                electionMetrics.steppedDown.increment();
            }
            String leader = wasSelf ? "" : " leader=" + names.apply(change.leaderBefore());
            write(wasSelf ? "stepped_down" : "leader_lost", change.term(), leader + reason(change));
        }
        switch (change.to()) {
            case PRE_CANDIDATE -> {
                electionMetrics.preVotes.increment();
                logThrottled("ask", "pre_votes_asked", change.term() + 1, reason(change), true);
            }
            case CANDIDATE -> {
                electionMetrics.votes.increment();
                campaignSinceNanos = nowNanos;
                logThrottled("campaign", "campaign", change.term(), reason(change), true);
            }
            case LEADER -> {
                electionMetrics.won.increment();
                electionMetrics.wonNanos.set(nowNanos);
                if (!isLeaderKnown) {
                    electionMetrics.leaderlessUntilWon.observe(nowNanos - leaderlessSinceNanos);
                }
                onLeaderKnown(nowNanos);
                write(
                        "elected",
                        change.term(),
                        " took_ms=" + millis(nowNanos - campaignSinceNanos) + leaderless(nowNanos));
            }
            case FOLLOWER -> logFollower(change, nowNanos);
        }
    }

    private void record(RaftEvent.RoleChange change) {
        if (!FlightRecorder.isInitialized()) {
            return;
        }
        ElectionEvent event = new ElectionEvent();
        if (event.isEnabled()) {
            event.member = member;
            event.from = change.from().name();
            event.to = change.to().name();
            event.term = change.term();
            event.leader = change.leader() == null ? "" : names.apply(change.leader());
            event.reason = change.reason();
            event.commit();
        }
    }

    private void logFollower(RaftEvent.RoleChange change, long nowNanos) {
        if (change.leader() != null) {
            String after = isLeaderKnown ? "" : leaderless(nowNanos);
            if (change.from() == RaftRole.LEADER) {
                electionMetrics.steppedDown.increment();
                write("stepped_down", change.term(), reason(change));
            }
            onLeaderKnown(nowNanos);
            write("follows", change.term(), " leader=" + names.apply(change.leader()) + after);
        } else if (change.from() == RaftRole.PRE_CANDIDATE || change.from() == RaftRole.CANDIDATE) {
            String event = change.from() == RaftRole.CANDIDATE ? "election_lost" : "pre_votes_lost";
            logThrottled(event, event, change.term(), reason(change), true);
        }
    }

    private void onLeaderKnown(long nowNanos) {
        if (!isLeaderKnown) {
            isLeaderKnown = true;
            electionMetrics.leaderless.observe(nowNanos - leaderlessSinceNanos);
        }
        logThrottle.reset();
    }

    private String leaderless(long nowNanos) {
        return " leaderless_ms=" + millis(nowNanos - leaderlessSinceNanos);
    }

    private static String reason(RaftEvent.RoleChange change) {
        return " reason=\"" + change.reason() + "\"";
    }

    private static String millis(long nanos) {
        return Long.toString(Math.round(nanos / NANOS_PER_MILLI));
    }

    /// Logs an event, and throttles it if `mayRepeat` is set. A member that is cut off from some or
    /// all others starts elections again and again, and would fill the log.
    private void logThrottled(String kind, String event, long term, String details, boolean mayRepeat) {
        int suppressed = mayRepeat ? logThrottle.admit(kind, clock.nanoTime()) : 0;
        if (suppressed >= 0) {
            write(event, term, suppressed == 0 ? details : details + " not_told=" + suppressed);
        }
    }

    private void write(String event, long term, String details) {
        LOG.log(System.Logger.Level.INFO, "event=" + event + " member=" + member + " term=" + term + details);
    }
}
