package io.althing.raft;

import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The leader's side of replication: appends entries, sends them to the peers, and commits them
/// once a majority has them (Raft §5.3, §5.4). It also confirms its leadership for linearizable
/// reads, and transfers it on request.
final class LeaderReplication {
    private final RaftState raftState;

    LeaderReplication(RaftState raftState) {
        this.raftState = raftState;
    }

    /// Makes this member the leader, and appends an empty entry of the new term. Entries of earlier
    /// terms can be committed only together with such an entry (Raft §5.4.2).
    void becomeLeader() {
        LeaderState leaderState = new LeaderState(raftState.self, raftState.log, raftState.options, raftState.nowNanos);
        leaderState.applyConfiguration(raftState.log.configuration());
        raftState.become(leaderState, "elected");
        append(leaderState, List.of(LogEntry.noop(raftState.term(), raftState.log.lastIndex() + 1)));
    }

    void append(LeaderState leaderState, List<LogEntry> entries) {
        raftState.log.append(entries);
        raftState.out.write(entries);
        for (LogEntry logEntry : entries) {
            leaderState.uncommittedBytes += logEntry.sizeBytes();
            if (logEntry.kind() == EntryKind.CONFIGURATION) {
                leaderState.applyConfiguration(raftState.log.configuration());
            }
        }
        sendToAll(leaderState);
    }

    void sendToAll(LeaderState leaderState) {
        for (Map.Entry<MemberId, FollowerProgress> peer : leaderState.peers.entrySet()) {
            send(leaderState, peer.getKey(), peer.getValue());
        }
    }

    /// Sends the entries that the peer lacks, as far as the limits for unacknowledged messages
    /// allow. Requests a snapshot or a read from the journal if the entries are not in memory.
    private void send(LeaderState leaderState, MemberId to, FollowerProgress peer) {
        while (!peer.isPaused()) {
            long next = peer.nextIndex();
            if (next <= raftState.log.startIndex()) {
                if (!peer.canReceiveSnapshot()) {
                    // Send no snapshot to an unreachable peer. It gets one once it is back.
                    return;
                }
                peer.snapshotStarted();
                raftState.out.add(new RaftEffect.SendSnapshot(
                        to, leaderState.snapshotSource(to), raftState.term(), raftState.log.startIndex()));
                return;
            }
            boolean isProbe = peer.state() == FollowerProgress.State.PROBE;
            if (next > raftState.log.lastIndex() && !isProbe) {
                return;
            }
            if (next <= raftState.log.lastIndex() && !raftState.log.isInWindow(next)) {
                peer.fetching(true);
                raftState.out.add(new RaftEffect.FetchEntries(to, next, raftState.options.appendMaxBytes()));
                return;
            }
            send(leaderState, to, peer, raftState.log.slice(next, raftState.options.appendMaxBytes()));
        }
    }

    private void send(LeaderState leaderState, MemberId to, FollowerProgress peer, List<LogEntry> entries) {
        long previousIndex = peer.nextIndex() - 1;
        LogPosition previous = new LogPosition(raftState.log.term(previousIndex), previousIndex);
        int sizeBytes = 0;
        for (LogEntry logEntry : entries) {
            sizeBytes += logEntry.sizeBytes();
        }
        raftState.out.send(
                to,
                new RaftMessage.AppendRequest(
                        raftState.term(), previous, entries, raftState.log.commitIndex(), leaderState.reads.round()));
        peer.commitSent(Math.min(raftState.log.commitIndex(), previousIndex + entries.size()));
        peer.sent(previousIndex + entries.size(), sizeBytes);
    }

    /// Sends entries to a peer after they have been read from the journal, if the peer still needs
    /// them.
    void fetched(LeaderState leaderState, RaftInput.EntriesFetched fetched) {
        FollowerProgress peer = leaderState.peers.get(fetched.peer());
        if (peer == null || !peer.isFetching()) {
            return;
        }
        peer.fetching(false);
        boolean isWanted = !peer.isPaused() && peer.nextIndex() == fetched.fromIndex();
        List<LogEntry> entries = matchingPrefix(fetched.entries());
        if (isWanted && !entries.isEmpty() && fetched.fromIndex() > raftState.log.startIndex()) {
            send(leaderState, fetched.peer(), peer, entries);
        }
        if (!fetched.entries().isEmpty()) {
            send(leaderState, fetched.peer(), peer);
        }
    }

    /// Returns the leading entries that are still in the log. The log may have been truncated and
    /// rewritten while the journal was being read.
    private List<LogEntry> matchingPrefix(List<LogEntry> entries) {
        List<LogEntry> same = new ArrayList<>();
        for (LogEntry logEntry : entries) {
            if (raftState.log.term(logEntry.index()) != logEntry.term()) {
                break;
            }
            same.add(logEntry);
        }
        return same;
    }

    void onAppendReply(LeaderState leaderState, MemberId from, RaftMessage.AppendReply reply) {
        FollowerProgress peer = leaderState.peers.get(from);
        if (peer == null) {
            return;
        }
        peer.responded();
        peer.acknowledgeRound(reply.round());
        if (reply.isAccepted()) {
            RaftInvariant.check(
                    reply.matchIndex() <= raftState.log.lastIndex(),
                    "no peer matches beyond the leader's log",
                    reply.matchIndex(),
                    raftState.log.lastIndex());
            if (peer.matched(reply.matchIndex())) {
                commit(leaderState);
            }
            if (raftState.role() != leaderState) {
                return;
            }
            // If the peer acknowledges later than the majority, tell it now that the entry is committed.
            sendCommitIndex(from, peer);
            sendTimeoutNow(leaderState, from, peer);
        } else if (peer.state() != FollowerProgress.State.SNAPSHOT && reply.matchIndex() < peer.nextIndex()) {
            peer.rejected(raftState.log.lastIndexThatMayMatch(reply.hint()));
        }
        send(leaderState, from, peer);
        confirmReads(leaderState);
    }

    void onHeartbeatReply(LeaderState leaderState, MemberId from, RaftMessage.HeartbeatReply reply) {
        FollowerProgress peer = leaderState.peers.get(from);
        if (peer == null) {
            return;
        }
        peer.responded();
        peer.acknowledgeRound(reply.round());
        send(leaderState, from, peer);
        confirmReads(leaderState);
    }

    /// Advances the commit index to the highest entry that a majority has stored, but only if that
    /// entry is of the current term. Earlier entries are committed with it (Raft §5.4.2, figure 8).
    void commit(LeaderState leaderState) {
        long reached = leaderState.reachedIndex();
        if (reached <= raftState.log.commitIndex() || raftState.log.term(reached) != raftState.term()) {
            return;
        }
        boolean isFirstOfTerm = !leaderState.hasCommittedInTerm();
        List<LogEntry> committed = raftState.log.commit(reached);
        for (LogEntry logEntry : committed) {
            leaderState.uncommittedBytes = Math.max(0, leaderState.uncommittedBytes - logEntry.sizeBytes());
        }
        raftState.out.add(new RaftEffect.Commit(committed));
        if (isFirstOfTerm) {
            startRound(leaderState);
        }
        afterConfigurationCommit(leaderState);
        if (raftState.role() == leaderState) {
            sendCommitIndex(leaderState);
        }
    }

    /// Leaves a joint configuration as soon as it is committed. A leader that is no voter of the
    /// new configuration steps down (thesis §4.3).
    private void afterConfigurationCommit(LeaderState leaderState) {
        if (raftState.log.isConfigurationPending()) {
            return;
        }
        Configuration configuration = raftState.log.configuration();
        if (configuration.isJoint()) {
            appendConfiguration(leaderState, configuration.leaveJoint());
        } else if (!configuration.isVoter(raftState.self) && leaderState.hasCommittedInTerm()) {
            sendCommitIndex(leaderState);
            raftState.resetElectionTimeout();
            raftState.becomeFollower(null, "no longer a voter");
        }
    }

    void appendConfiguration(LeaderState leaderState, Configuration configuration) {
        append(
                leaderState,
                List.of(new LogEntry(
                        raftState.term(),
                        raftState.log.lastIndex() + 1,
                        EntryKind.CONFIGURATION,
                        configuration.encode())));
    }

    /// Announces the commit index to the peers at once, so that reads and writes on a follower need
    /// not wait for the next append or heartbeat.
    private void sendCommitIndex(LeaderState leaderState) {
        leaderState.peers.forEach(this::sendCommitIndex);
    }

    private void sendCommitIndex(MemberId to, FollowerProgress peer) {
        if (committedAt(peer) > peer.sentCommitIndex()) {
            raftState.out.send(to, new RaftMessage.Committed(raftState.term(), committedAt(peer)));
            peer.commitSent(committedAt(peer));
        }
    }

    /// Returns the commit index to announce to a peer. It is capped at the peer's known match,
    /// because later entries in the peer's log may come from another leader.
    private long committedAt(FollowerProgress peer) {
        return Math.min(raftState.log.commitIndex(), peer.matchIndex());
    }

    private void heartbeat(LeaderState leaderState, MemberId to, FollowerProgress peer) {
        raftState.out.send(
                to, new RaftMessage.Heartbeat(raftState.term(), committedAt(peer), leaderState.reads.round()));
        peer.commitSent(committedAt(peer));
    }

    void heartbeatAll(LeaderState leaderState) {
        leaderState.nextHeartbeatNanos = raftState.nowNanos + raftState.options.heartbeatNanos();
        for (Map.Entry<MemberId, FollowerProgress> each : leaderState.peers.entrySet()) {
            FollowerProgress peer = each.getValue();
            heartbeat(leaderState, each.getKey(), peer);
            // At most one probe per heartbeat: a peer does not respond while it installs a
            // snapshot, and reads can cause thousands of heartbeat replies.
            peer.probeAgain();
            boolean isUnacknowledged =
                    peer.state() == FollowerProgress.State.REPLICATE && peer.matchIndex() < peer.nextIndex() - 1;
            if (isUnacknowledged) {
                probeUnacknowledged(leaderState, each.getKey(), peer);
            }
        }
    }

    /// Sends an empty append to a peer that has unacknowledged entries. If the last message was
    /// lost, the peer rejects this one, and the leader sends the entries again. Nothing else would
    /// reveal that loss.
    private void probeUnacknowledged(LeaderState leaderState, MemberId to, FollowerProgress peer) {
        if (peer.nextIndex() <= raftState.log.startIndex()) {
            // The entries before the peer's next index were compacted meanwhile, so treat the messages in flight as
            // lost.
            peer.lost();
            send(leaderState, to, peer);
        } else {
            send(leaderState, to, peer, List.of());
        }
    }

    void read(LeaderState leaderState, PendingReads.PendingRead read) {
        MemberId by = read.requester();
        if (by != null && leaderState.hasCommittedInTerm() && leaderState.isMajorityWith(by)) {
            complete(read, raftState.log.commitIndex());
            return;
        }
        leaderState.reads.add(read);
        startRound(leaderState);
    }

    /// Starts a round of heartbeats to confirm the waiting reads. Does nothing if a round is in
    /// progress, or if no entry of this term is committed yet.
    private void startRound(LeaderState leaderState) {
        if (leaderState.reads.isRoundOpen() || !leaderState.reads.isAnyWaiting() || !leaderState.hasCommittedInTerm()) {
            return;
        }
        leaderState.reads.start(raftState.log.commitIndex());
        for (Map.Entry<MemberId, FollowerProgress> each : leaderState.peers.entrySet()) {
            heartbeat(leaderState, each.getKey(), each.getValue());
        }
        confirmReads(leaderState);
    }

    private void confirmReads(LeaderState leaderState) {
        if (!leaderState.reads.isRoundOpen() || !leaderState.isRoundConfirmed() || raftState.role() != leaderState) {
            return;
        }
        long index = leaderState.reads.roundCommitIndex();
        leaderState.reads.confirmed().forEach(read -> complete(read, index));
        startRound(leaderState);
    }

    private void complete(PendingReads.PendingRead read, long index) {
        MemberId by = read.requester();
        if (by == null) {
            raftState.out.add(new RaftEffect.ReadReady(read.readId(), index));
        } else {
            raftState.out.send(by, new RaftMessage.ReadIndexReply(raftState.term(), read.readId(), index));
        }
    }

    /// Appends an empty entry for a peer that abstains, or reports that this entry is committed. The
    /// peer acknowledges nothing until it has the reply, so the other members commit the entry.
    void onBarrierRequest(LeaderState leaderState, MemberId from, RaftMessage.BarrierRequest request) {
        RaftMessage.BarrierReply reply = leaderState.barriers.get(from);
        if (reply != null && reply.barrierId() == request.barrierId()) {
            if (reply.index() <= raftState.log.commitIndex()) {
                raftState.out.send(from, reply);
            }
        } else if (leaderState.peers.containsKey(from) && leaderState.transferTarget == null) {
            long index = raftState.log.lastIndex() + 1;
            leaderState.barriers.put(from, new RaftMessage.BarrierReply(raftState.term(), request.barrierId(), index));
            append(leaderState, List.of(LogEntry.noop(raftState.term(), index)));
        }
    }

    void transfer(LeaderState leaderState, MemberId to) {
        if (!raftState.log.configuration().isVoter(to) || to.equals(raftState.self)) {
            raftState.report(new RaftEvent.TransferFailed(to, raftState.term(), "it is not another voter"));
            return;
        }
        leaderState.transferTarget = to;
        leaderState.isTimeoutNowSent = false;
        leaderState.transferDeadlineNanos = raftState.nowNanos + raftState.options.electionTimeoutNanos();
        FollowerProgress peer = leaderState.peers.get(to);
        if (peer != null) {
            sendTimeoutNow(leaderState, to, peer);
            send(leaderState, to, peer);
        }
    }

    /// Tells the target of a leadership transfer to start its election, as soon as it has the whole
    /// log (thesis §3.10).
    private void sendTimeoutNow(LeaderState leaderState, MemberId to, FollowerProgress peer) {
        boolean isTarget = to.equals(leaderState.transferTarget) && !leaderState.isTimeoutNowSent;
        if (isTarget && peer.matchIndex() == raftState.log.lastIndex()) {
            leaderState.isTimeoutNowSent = true;
            raftState.out.send(to, new RaftMessage.TimeoutNow(raftState.term()));
        }
    }

    void tick(LeaderState leaderState) {
        if (leaderState.transferTarget != null && leaderState.transferDeadlineNanos <= raftState.nowNanos) {
            raftState.report(new RaftEvent.TransferFailed(
                    leaderState.transferTarget, raftState.term(), "it did not take over within an election timeout"));
            leaderState.transferTarget = null;
        }
        if (leaderState.nextQuorumCheckNanos <= raftState.nowNanos) {
            leaderState.nextQuorumCheckNanos = raftState.nowNanos + raftState.options.electionTimeoutNanos();
            if (!leaderState.checkQuorum()) {
                raftState.resetElectionTimeout();
                raftState.becomeFollower(null, "no contact with a majority");
                return;
            }
        }
        if (leaderState.nextHeartbeatNanos <= raftState.nowNanos) {
            heartbeatAll(leaderState);
        }
    }
}
