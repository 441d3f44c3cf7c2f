package io.althing.gossip;

import io.althing.gossip.message.Agent;
import io.althing.gossip.message.AgentStatus;
import io.althing.gossip.message.GossipMessage;
import java.util.List;
import java.util.random.RandomGenerator;

/// The gossip protocol of one agent. Used by one thread only.
///
/// This class dispatches each input, passes updates on, and begins exchanges of tables. [Probing]
/// finds agents that do not answer, [AgentMembership] decides what is true, [FailureVotes] has failures
/// recorded.
public final class Gossip {
    private final GossipState state;
    private final AgentMembership membership;
    private final Probing probing;
    private final ProbeRelays relays;
    private final FailureVotes votes;
    private long nextGossipNanos;
    private long nextExchangeNanos;
    private boolean isLeaving;

    /// @param address `host:port` where other agents reach this one
    /// @param random a generator of its own
    /// @param known agents from an earlier run, or none
    /// @param nowNanos the current time on the monotonic clock that [#step] uses
    public Gossip(
            String name,
            String address,
            GossipOptions options,
            RandomGenerator random,
            AgentTable known,
            long nowNanos) {
        Agent earlier = known.get(name);
        // Raised when others know a higher one.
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

    /// 0 if this agent seems to work well; greater if its own CPU or network seems to be the reason
    /// that probes fail.
    public int localHealth() {
        return state.localHealth.score();
    }

    /// When the next [GossipInput.Tick] is due, if nothing else happens before.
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

    /// Sends updates to random agents, and to those that failed a short time ago: they may deny it.
    private void gossip() {
        if (state.broadcasts.isEmpty() || nextGossipNanos > state.nowNanos) {
            return;
        }
        nextGossipNanos = state.nowNanos + state.options.gossipIntervalNanos();
        for (Agent agent : state.pick(state.options.gossipFanout(), membership::isContacted)) {
            state.send(agent.address());
        }
    }

    /// Begins an exchange of tables with a random agent. It finds what lost packets left out.
    private void exchange() {
        if (nextExchangeNanos > state.nowNanos) {
            return;
        }
        membership.forgetEnded();
        nextExchangeNanos = state.nowNanos + state.options.exchangeIntervalNanos(state.agents.size());
        for (Agent agent : state.pick(1, each -> each.status() == AgentStatus.ALIVE)) {
            state.add(new GossipEffect.Exchange(agent.address()));
        }
        // One attempt for all live agents together: else thousands would try to reach one that failed.
        int failed = state.agents.size() - state.agents.liveCount();
        if (failed > 0 && state.random.nextInt(state.agents.liveCount()) < failed) {
            state.pick(1, each -> !each.status().isLive() && each.status() != AgentStatus.LEFT)
                    .forEach(agent -> state.add(new GossipEffect.Exchange(agent.address())));
        }
    }
}
