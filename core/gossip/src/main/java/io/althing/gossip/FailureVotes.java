package io.althing.gossip;

import io.althing.gossip.message.Agent;
import io.althing.gossip.message.AgentStatus;
import io.althing.gossip.message.GossipMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides when the failure of an agent is written to the registry, and by which agent. The
/// *witnesses* of an agent are the next five agents in the ring of names. A failure is recorded
/// only if a majority of the witnesses have detected it.
///
/// A witness that seems to have failed still counts until the registry has recorded its failure. So
/// an agent that has lost its network, and believes that all others have failed, never has a
/// majority.
final class FailureVotes {
    private static final int WITNESSES = 5;

    /// How many probe intervals one of the agents that confirmed a failure has to record it in the
    /// registry, before the next of them tries.
    private static final int RECORD_INTERVALS = 5;

    private final GossipState state;
    private final SortedMap<String, Ballot> ballots = new TreeMap<>();

    private static final class Ballot {
        private final Agent failed;
        private final SortedSet<String> votes = new TreeSet<>();
        private int intervalsWithMajority;

        private Ballot(Agent failed) {
            this.failed = failed;
        }
    }

    FailureVotes(GossipState state) {
        this.state = state;
    }

    void onFailed(Agent failed) {
        ballots.put(failed.name(), new Ballot(failed));
    }

    void onVote(GossipMessage.FailureVote vote) {
        Ballot ballot = ballots.get(vote.failed());
        if (ballot != null && ballot.failed.incarnation() == vote.incarnation()) {
            ballot.votes.add(vote.witness());
        }
    }

    /// Sends this agent's votes and counts the received ones. Called once per probe interval. The
    /// votes are sent again each time, because packets can be lost.
    void tick() {
        ballots.values().removeIf(ballot -> !ballot.failed.equals(state.agents.get(ballot.failed.name())));
        ballots.values().forEach(this::vote);
    }

    private void vote(Ballot ballot) {
        Agent failed = ballot.failed;
        List<Agent> witnesses = state.agents.successors(
                failed.name(), WITNESSES, agent -> agent.status().compareTo(AgentStatus.RECORDED) < 0);
        if (witnesses.stream().noneMatch(witness -> state.isSelf(witness.name()))) {
            return;
        }
        ballot.votes.add(state.self.name());
        List<String> live = new ArrayList<>();
        int votes = 0;
        for (Agent witness : witnesses) {
            votes += ballot.votes.contains(witness.name()) ? 1 : 0;
            if (witness.status().isLive()) {
                live.add(witness.name());
                if (!state.isSelf(witness.name())) {
                    state.send(
                            witness.address(),
                            new GossipMessage.FailureVote(failed.name(), failed.incarnation(), state.self.name()));
                }
            }
        }
        if (2 * votes > witnesses.size()) {
            // The first live agent among those that vote on this failure records it. If that takes too long, the
            // others take turns.
            if (ballot.intervalsWithMajority / RECORD_INTERVALS % live.size() == live.indexOf(state.self.name())
                    && ballot.intervalsWithMajority % RECORD_INTERVALS == 0) {
                state.add(new GossipEffect.RecordFailure(failed));
            }
            ballot.intervalsWithMajority++;
        }
    }
}
