package io.althing.raft;

import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.MemberId;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The follower's side of replication: handles appends, heartbeats and snapshots from the leader
/// (Raft §5.3, §7), and forwards linearizable reads to it.
final class FollowerReplication {
    private final RaftState raftState;

    /// The reads that wait for the leader by id, each with the committed index at its request.
    private final TreeMap<Long, Long> requestedReads = new TreeMap<>();

    private final long committedBeforeStart;
    private final long termAtStart;

    /// The term of the last leader with whose log this member has compared its own since its start,
    /// and the index up to which the two logs are equal.
    private LogPosition matched = LogPosition.ZERO;

    private long nextProbeRequestNanos;

    FollowerReplication(RaftState raftState, long committedBeforeStart) {
        this.raftState = raftState;
        this.committedBeforeStart = committedBeforeStart;
        this.termAtStart = raftState.term();
        this.nextProbeRequestNanos = raftState.nowNanos;
    }

    void onAppend(MemberId from, RaftMessage.AppendRequest request) {
        raftState.onLeaderContact();
        if (raftState.isInstalling) {
            return;
        }
        LogPosition previous = request.previous();
        long conflictIndex = conflictWithCommitted(request);
        if (conflictIndex > 0) {
            // A deposed leader may send such entries too, but it cannot have committed them. Nor can it have been
            // elected after they were committed. Such a leader may commit nothing without this member.
            boolean isElectedLater = from.equals(raftState.vote())
                    && raftState.term() > termAtStart
                    && conflictIndex <= committedBeforeStart;
            if (conflictIndex <= request.commitIndex() || isElectedLater) {
                raftState.report(new RaftEvent.HistoryDiffers(from, raftState.term(), conflictIndex));
            }
            return;
        }
        if (previous.index() < raftState.log.commitIndex()) {
            onAppendBelowCommit(from, request);
            return;
        }
        if (raftState.log.term(previous.index()) != previous.term()) {
            raftState.out.sendWhenDurable(
                    from,
                    new RaftMessage.AppendReply(
                            raftState.term(),
                            false,
                            previous.index(),
                            raftState.log.lastNotAbove(previous),
                            request.round()));
            return;
        }
        accept(from, request, request.entries());
    }

    private long committedIndex() {
        return Math.max(raftState.log.commitIndex(), committedBeforeStart);
    }

    /// Returns an index at which the leader's log differs from this member's committed entries, or 0.
    /// It is enough to compare the last entry that both have (Raft §5.3, Log Matching).
    private long conflictWithCommitted(RaftMessage.AppendRequest request) {
        long count = Math.min(
                request.entries().size(), committedIndex() - request.previous().index());
        if (count < 0) {
            return 0;
        }
        LogPosition last = count == 0
                ? request.previous()
                : request.entries().get((int) count - 1).position();
        long startIndex = raftState.log.startIndex();
        // The terms of compacted entries are unknown, but none is higher than the term of the log's start.
        boolean differs = last.index() < startIndex
                ? last.term() > raftState.log.term(startIndex)
                : last.term() != raftState.log.term(last.index());
        return differs ? last.index() : 0;
    }

    /// Handles a delayed or repeated append that starts below the commit index. Its entries up to
    /// the commit index are already in this log, and are skipped.
    private void onAppendBelowCommit(MemberId from, RaftMessage.AppendRequest request) {
        List<LogEntry> entries = request.entries();
        int known = (int) Math.min(
                entries.size(), raftState.log.commitIndex() - request.previous().index());
        if (known == entries.size()) {
            reply(
                    from,
                    request.round(),
                    Math.min(raftState.log.commitIndex(), request.previous().index() + known));
            return;
        }
        accept(from, request, entries.subList(known, entries.size()));
    }

    private void accept(MemberId from, RaftMessage.AppendRequest request, List<LogEntry> entries) {
        int firstNew = 0;
        // Only a real conflict truncates the log: a delayed, shorter append must not remove entries
        // that were acknowledged since.
        while (firstNew < entries.size()
                && raftState.log.term(entries.get(firstNew).index())
                        == entries.get(firstNew).term()) {
            firstNew++;
        }
        if (firstNew < entries.size()) {
            List<LogEntry> fresh = entries.subList(firstNew, entries.size());
            RaftInvariant.check(
                    fresh.getFirst().index() > raftState.log.commitIndex(),
                    "a committed entry is never replaced",
                    fresh.getFirst().index(),
                    raftState.log.commitIndex());
            raftState.log.append(fresh);
            raftState.out.write(fresh);
        }
        long lastNew = request.previous().index() + request.entries().size();
        commit(Math.min(request.commitIndex(), lastNew));
        reply(from, request.round(), lastNew);
    }

    private void reply(MemberId to, long round, long matchIndex) {
        matched = new LogPosition(raftState.term(), Math.max(matchIndex, matchedIndex()));
        raftState.out.sendWhenDurable(
                to, new RaftMessage.AppendReply(raftState.term(), true, matchIndex, LogPosition.ZERO, round));
    }

    /// Returns the index up to which this log is known to equal the log of the current leader.
    ///
    /// The leader's own record of that index is not enough. If this member has started on an old copy
    /// of its files, its log may end with entries that it had replaced before it acknowledged.
    private long matchedIndex() {
        if (raftState.log.last().term() == raftState.term()) {
            // Only this leader can have sent an entry of its term, and the logs are equal up to it (Raft §5.3).
            return raftState.log.lastIndex();
        }
        return Math.max(raftState.log.commitIndex(), matched.term() == raftState.term() ? matched.index() : 0);
    }

    private void commit(long index) {
        if (index > raftState.log.commitIndex()) {
            raftState.out.add(new RaftEffect.Commit(raftState.log.commit(index)));
        }
    }

    void onHeartbeat(MemberId from, RaftMessage.Heartbeat heartbeat) {
        onCommitIndex(heartbeat.commitIndex());
        raftState.out.send(from, new RaftMessage.HeartbeatReply(raftState.term(), heartbeat.round()));
        if (!raftState.isInstalling && heartbeat.commitIndex() > matchedIndex()) {
            requestProbe(from, heartbeat.commitIndex());
        }
    }

    /// Rejects the match that the leader assumes, so that it compares the logs again. An idle leader
    /// would otherwise send only heartbeats. Reads can cause thousands of heartbeats a second, so
    /// this is done at most once in a heartbeat interval.
    private void requestProbe(MemberId leader, long assumedIndex) {
        if (raftState.nowNanos - nextProbeRequestNanos >= 0) {
            nextProbeRequestNanos = raftState.nowNanos + raftState.options.heartbeatNanos();
            var rejection = new RaftMessage.AppendReply(raftState.term(), false, assumedIndex, raftState.log.last(), 0);
            raftState.out.sendWhenDurable(leader, rejection);
        }
    }

    void onCommitted(RaftMessage.Committed committed) {
        onCommitIndex(committed.commitIndex());
    }

    /// Records contact with the leader, and commits the matched entries up to the index that the
    /// leader reports.
    private void onCommitIndex(long commitIndex) {
        raftState.onLeaderContact();
        if (!raftState.isInstalling) {
            commit(Math.min(commitIndex, matchedIndex()));
        }
    }

    /// Requests from the leader the index at which a read may be served.
    void read(long readId) {
        MemberId leader = raftState.leader();
        if (leader == null) {
            raftState.out.add(new RaftEffect.ReadRefused(readId, RefusalReason.NO_LEADER));
            return;
        }
        requestedReads.put(readId, committedIndex());
        // The leader counts this request as a confirmation of its leadership.
        if (!raftState.abstention.isSilent()) {
            raftState.out.send(leader, new RaftMessage.ReadIndexRequest(raftState.term(), readId));
        }
    }

    void onReadIndexReply(MemberId from, RaftMessage.ReadIndexReply reply) {
        Long committed = requestedReads.remove(reply.readId());
        if (committed == null) {
            return;
        }
        // A read index covers all that was committed before its request. This finds a second leader of one
        // term, whose entries look like those of the first.
        if (reply.index() >= 0 && reply.index() < committed) {
            raftState.report(new RaftEvent.HistoryDiffers(from, raftState.term(), committed));
            return;
        }
        raftState.out.add(
                reply.index() >= 0
                        ? new RaftEffect.ReadReady(reply.readId(), reply.index())
                        : new RaftEffect.ReadRefused(reply.readId(), RefusalReason.NOT_LEADER));
    }

    /// Refuses all reads that wait for the leader's answer, so that the caller requests them again.
    void refuseReads() {
        for (long readId : requestedReads.keySet()) {
            raftState.out.add(new RaftEffect.ReadRefused(readId, RefusalReason.LEADERSHIP_LOST));
        }
        requestedReads.clear();
    }

    void onSnapshot(SnapshotMetadata point, @Nullable MemberId leader) {
        if (raftState.isInstalling) {
            return;
        }
        if (point.position().index() <= raftState.log.commitIndex()) {
            acknowledgeMatch(leader, raftState.log.commitIndex());
            return;
        }
        if (raftState.log.term(point.position().index()) == point.position().term()) {
            // The log already contains the snapshot's last entry, so do not install it. Installing would drop later
            // entries that the leader may have counted. For example:
            // 1. The leader, whose log starts after 10, gets a delayed rejection from this member with a hint below
            //    10.
            // 2. It sends a snapshot at 18, although this member has acknowledged 20.
            // 3. Entry 20 is committed with this member's acknowledgement. Installing the snapshot drops it, and a
            //    majority can now elect a leader without it.
            commit(point.position().index());
            acknowledgeMatch(leader, point.position().index());
            return;
        }
        raftState.isInstalling = true;
        raftState.out.add(new RaftEffect.InstallSnapshot(point));
    }

    void onInstalled(SnapshotMetadata point, @Nullable MemberId leader) {
        raftState.isInstalling = false;
        raftState.log.restart(point);
        raftState.resetElectionTimeout();
        acknowledgeMatch(leader, point.position().index());
    }

    /// Tells the leader that this log matches up to `index`. Without this reply, the leader would
    /// send the snapshot again.
    private void acknowledgeMatch(@Nullable MemberId leader, long index) {
        if (leader != null && !leader.equals(raftState.self)) {
            reply(leader, 0, index);
        }
    }
}
