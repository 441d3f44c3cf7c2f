package io.althing.simulation.check;

import io.althing.node.environment.PeerMessage;
import io.althing.raft.Raft;
import io.althing.raft.RaftMessage;
import io.althing.raft.RaftRole;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.simulation.cluster.SimNetwork;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// Checks the decisions that a leader bases on a majority. An entry may be committed only when it
/// is durable on a majority of the voters, or on both majorities of a joint configuration. Any
/// majorities of two consecutive configurations must share a member (Raft thesis §4).
///
/// A violation rarely loses data, because several members must fail before the entry reaches the
/// others. So this check does not wait for data loss: it compares each decision with the
/// acknowledgements that members have sent.
public final class QuorumCheck implements SimNetwork.Observer {
    private record MemberTerm(MemberId member, long term) {}

    /// The last entry that each member has acknowledged in a term.
    private final Map<MemberTerm, Long> acknowledged = new HashMap<>();

    private final Map<MemberId, Raft.RaftStatus> last = new HashMap<>();

    @Override
    public void sent(MemberId from, MemberId to, PeerMessage message) {
        if (message instanceof PeerMessage.Consensus(RaftMessage.AppendReply reply) && reply.isAccepted()) {
            acknowledged.merge(new MemberTerm(from, reply.term()), reply.matchIndex(), Math::max);
        }
    }

    /// Checks a leader's commits and configuration changes since its previous status. Call this
    /// after the member has run.
    public void observe(Raft.RaftStatus status) {
        Raft.RaftStatus before = last.put(status.self(), status);
        boolean hasLed = before != null && before.role() == RaftRole.LEADER && before.term() == status.term();
        if (!hasLed || status.role() != RaftRole.LEADER) {
            return;
        }
        if (before.configurationIndex() != status.configurationIndex()) {
            Checks.require(
                    isNextStep(before.configuration(), status.configuration()),
                    () -> "majorities before and after a membership change have no common member: " + before + ", "
                            + status);
            if (before.configuration().isJoint()) {
                checkCommit(status, before.configuration(), before.configurationIndex());
            }
        } else if (before.commitIndex() < status.commitIndex()) {
            checkCommit(status, status.configuration(), status.commitIndex());
        }
    }

    private static boolean isNextStep(Configuration before, Configuration next) {
        if (before.isJoint()) {
            return !next.isJoint() && next.voters().equals(before.voters());
        }
        if (next.isJoint()) {
            return next.outgoing().equals(before.voters());
        }
        TreeSet<MemberId> all = new TreeSet<>(before.voters());
        all.addAll(next.voters());
        TreeSet<MemberId> common = new TreeSet<>(before.voters());
        common.retainAll(next.voters());
        return all.size() - common.size() <= 1;
    }

    private void checkCommit(Raft.RaftStatus leader, Configuration configuration, long index) {
        Checks.require(
                isDurable(leader, configuration.voters(), index) && isDurable(leader, configuration.outgoing(), index),
                () -> "entry " + index + " is committed before it is durable on a majority of " + configuration + ": "
                        + leader);
    }

    private boolean isDurable(Raft.RaftStatus leader, SortedSet<MemberId> voters, long index) {
        long count = voters.stream()
                .filter(voter -> index
                        <= (voter.equals(leader.self())
                                ? leader.durableIndex()
                                : acknowledged.getOrDefault(new MemberTerm(voter, leader.term()), 0L)))
                .count();
        return voters.isEmpty() || 2 * count > voters.size();
    }
}
