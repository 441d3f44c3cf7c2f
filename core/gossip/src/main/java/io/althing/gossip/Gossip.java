package io.althing.gossip;

import io.althing.gossip.message.Agent;
import io.althing.gossip.message.AgentStatus;
import io.althing.gossip.message.GossipMessage;
import java.util.List;
import java.util.random.RandomGenerator;

/// The gossip protocol of one agent. Not thread-safe.
///
/// This class dispatches each input, spreads updates, and starts the exchanges of whole tables.
/// [Probing] finds agents that do not answer. [AgentMembership] keeps the status of each agent.
/// [FailureVotes] decides when a failure is written to the registry.
public final class Gossip {
    private final GossipState state;
    private final AgentMembership membership;
    private final Probing probing;
    private final ProbeRelays relays;
    private final FailureVotes votes;
    private long nextGossipNanos;
    private long nextExchangeNanos;
    private boolean isLeaving;

    /// Creates the protocol state of the agent `name`.
    ///
    /// @param address the `host:port` at which other agents reach this one
    /// @param random a random generator that nothing else uses
    /// @param known the agents that were known before a restart; may be empty
    /// @param nowNanos the current time on the monotonic clock that [#step] uses
    public Gossip(
            String name,
            String address,
            GossipOptions options,
            RandomGenerator random,
            AgentTable known,
            long nowNanos) {
        Agent earlier = known.get(name);
        // The incarnation number (the version of this agent's status) may be outdated. It is raised later if other
        // agents report a higher one.
        Agent self = new Agent(name, address, earlier == null ? 0 : earlier.incarnation(), AgentStatus.ALIVE);
        this.state = new GossipState(self, options, random, known, nowNanos);
        this.votes = new FailureVotes(state);
        this.membership = new AgentMembership(state, votes::onFailed);
        this.probing = new Probing(state, membership::suspect);
        this.relays = new ProbeRelays(state);
        this.nextGossipNanos = nowNanos;
        this.nextExchangeNanos = nowNanos + random.nextLong(options.exchangeIntervalNanos(state.agents.size()));
    }

    /// All agents that this one knows, itself included. Any thread may read the result.
    public AgentTable agents() {
        return state.agents;
    }

    public Agent self() {
        return state.self;
    }

    /// Returns this agent's health score. It is 0 if the agent seems to work well, and higher if
    /// its own CPU or network seems to be the reason why probes fail.
    public int localHealth() {
        return state.localHealth.score();
    }

    /// Returns the monotonic time at which the caller must send the next [GossipInput.Tick], unless
    /// another input comes first.
    public long wakeNanos() {
        long wake = relays.wakeNanos();
        if (!isLeaving) {
            wake = Math.min(wake, Math.min(probing.wakeNanos(), membership.wakeNanos()));
            wake = Math.min(wake, nextExchangeNanos);
        }
        return state.broadcasts.isEmpty() ? wake : Math.min(wake, nextGossipNanos);
    }

    /// Handles one input and returns the effects to execute. Touches nothing outside this object.
    ///
    /// @param nowNanos monotonic time; never less than in an earlier call
    public List<GossipEffect> step(long nowNanos, GossipInput input) {
        state.nowNanos = nowNanos;
        switch (input) {
            case GossipInput.Tick _ -> {}
            case GossipInput.Received(var from, var messages) -> messages.forEach(message -> receive(from, message));
            case GossipInput.TableReceived(var agents) -> membership.merge(agents);
            case GossipInput.FailureRecorded(var agent) ->
                membership.update(agent.with(AgentStatus.RECORDED), state.self.name());
            case GossipInput.Leave _ -> leave();
        }
        tick();
        return state.finishStep();
    }

    private void receive(String from, GossipMessage message) {
        switch (message) {
            case GossipMessage.Ping(var sequence, var target) -> {
                if (state.isSelf(target)) {
                    state.send(from, new GossipMessage.Ack(sequence));
                }
            }
            case GossipMessage.ProbeRequest request -> relays.onRequest(from, request);
            case GossipMessage.Ack(var sequence) -> {
                probing.onAck(sequence);
                relays.onAck(sequence);
            }
            case GossipMessage.Nack(var sequence) -> probing.onNack(sequence);
            case GossipMessage.Update(var agent, var finder) -> membership.update(agent, finder);
            case GossipMessage.FailureVote vote -> votes.onVote(vote);
        }
    }

    private void leave() {
        isLeaving = true;
        state.self = state.self.with(AgentStatus.LEFT);
        state.agents = state.agents.with(state.self);
        state.broadcasts.add(new GossipMessage.Update(state.self, state.self.name()));
    }

    private void tick() {
        relays.tick();
        if (!isLeaving) {
            membership.tick();
            if (probing.tick()) {
                votes.tick();
            }
            exchange();
        }
        gossip();
        if (isLeaving && (state.agents.liveCount() == 0 || !state.broadcasts.contains(state.self.name()))) {
            state.add(new GossipEffect.LeaveSent());
        }
    }

    /// Sends the queued updates to a few random agents. Recently failed agents can be among them,
    /// so that they get the chance to refute their failure.
    private void gossip() {
        if (state.broadcasts.isEmpty() || nextGossipNanos > state.nowNanos) {
            return;
        }
        nextGossipNanos = state.nowNanos + state.options.gossipIntervalNanos();
        for (Agent agent : state.pick(state.options.gossipFanout(), membership::isContacted)) {
            state.send(agent.address());
        }
    }

    /// Starts an exchange of whole tables with a random agent, if one is due. This repairs what
    /// lost packets have left out.
    private void exchange() {
        if (nextExchangeNanos > state.nowNanos) {
            return;
        }
        membership.forgetEnded();
        nextExchangeNanos = state.nowNanos + state.options.exchangeIntervalNanos(state.agents.size());
        for (Agent agent : state.pick(1, each -> each.status() == AgentStatus.ALIVE)) {
            state.add(new GossipEffect.Exchange(agent.address()));
        }
        // Sometimes also try a failed agent. The probability is chosen so that all live agents together make about
        // one attempt per failed agent, instead of thousands.
        int failed = state.agents.size() - state.agents.liveCount();
        if (failed > 0 && state.random.nextInt(state.agents.liveCount()) < failed) {
            state.pick(1, each -> !each.status().isLive() && each.status() != AgentStatus.LEFT)
                    .forEach(agent -> state.add(new GossipEffect.Exchange(agent.address())));
        }
    }
}
