package io.althing.agent;

import io.althing.gossip.AgentTable;
import io.althing.gossip.Gossip;
import io.althing.gossip.GossipEffect;
import io.althing.gossip.GossipInput;
import io.althing.gossip.GossipOptions;
import io.althing.gossip.message.Agent;
import io.althing.gossip.message.GossipMessage;
import io.althing.platform.concurrent.Background;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs the [Gossip] state machine on one thread, and executes its effects, such as sending
/// packets. Thread-safe.
final class GossipLoop implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(GossipLoop.class.getName());
    private static final long JOIN_RETRY_SECONDS = 5;
    private static final long LEAVE_SECONDS = 5;

    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("gossip").factory());
    private final CountDownLatch leaveSent = new CountDownLatch(1);
    private final Gossip gossip;
    private final Network network;
    private final Registry registry;
    private volatile AgentTable agents;
    private volatile int localHealth;
    private @Nullable ScheduledFuture<?> tick;

    /// Sends messages to other agents. Its methods must not block.
    interface Network {
        void send(String to, List<GossipMessage> messages);

        /// Starts an exchange of agent tables with another agent, and later passes the received
        /// table to [#receiveTable].
        void exchange(String to);
    }

    /// Records the findings of gossip in the service registry. Its methods must not block.
    interface Registry {
        /// Records that an agent has failed, and calls [#recorded] when that is done.
        void recordFailure(Agent failed);

        /// Marks this agent as alive again. Called when other agents have wrongly suspected it, so
        /// the registry may list it as failed.
        void recordAlive();
    }

    GossipLoop(String node, String address, Network network, Registry registry) {
        this.gossip = new Gossip(
                node, address, GossipOptions.LAN, new SplittableRandom(), AgentTable.EMPTY, System.nanoTime());
        this.agents = gossip.agents();
        this.network = network;
        this.registry = registry;
    }

    /// Contacts the given agents in the background, and retries until this agent knows at least one
    /// other agent.
    void join(List<String> others) {
        execute(() -> {
            if (gossip.agents().size() == 1 && !others.isEmpty()) {
                others.forEach(network::exchange);
                Background.schedule(loop, () -> join(others), JOIN_RETRY_SECONDS, TimeUnit.SECONDS);
            }
        });
        step(new GossipInput.Tick());
    }

    /// Returns 0 if this agent works well, and more if it seems to be slow. See
    /// [Gossip#localHealth].
    int localHealth() {
        return localHealth;
    }

    AgentTable agents() {
        return agents;
    }

    void receive(String from, List<GossipMessage> messages) {
        step(new GossipInput.Received(from, messages));
    }

    void receiveTable(List<Agent> table) {
        step(new GossipInput.TableReceived(table));
    }

    void recorded(Agent failed) {
        step(new GossipInput.FailureRecorded(failed));
    }

    private void step(GossipInput input) {
        execute(() -> {
            List<GossipEffect> effects = gossip.step(System.nanoTime(), input);
            agents = gossip.agents();
            localHealth = gossip.localHealth();
            effects.forEach(this::apply);
            if (tick != null) {
                tick.cancel(false);
            }
            long delay = Math.max(0, gossip.wakeNanos() - System.nanoTime());
            tick = loop.schedule(() -> step(new GossipInput.Tick()), delay, TimeUnit.NANOSECONDS);
        });
    }

    private void execute(Runnable task) {
        try {
            loop.execute(() -> {
                try {
                    task.run();
                } catch (RejectedExecutionException _) {
                    // The agent is stopping.
                } catch (RuntimeException e) {
                    LOG.log(System.Logger.Level.ERROR, "event=gossip_failed", e);
                }
            });
        } catch (RejectedExecutionException _) {
            // The agent is stopping.
        }
    }

    private void apply(GossipEffect effect) {
        switch (effect) {
            case GossipEffect.Send(var to, var messages) -> network.send(to, messages);
            case GossipEffect.Exchange(var to) -> network.exchange(to);
            case GossipEffect.Changed(var agent) ->
                LOG.log(
                        System.Logger.Level.INFO,
                        "event=agent_changed agent={0} address={1} status={2}",
                        agent.name(),
                        agent.address(),
                        agent.status());
            case GossipEffect.RecordFailure(var failed) -> registry.recordFailure(failed);
            case GossipEffect.Refuted _ -> registry.recordAlive();
            case GossipEffect.NameConflict(var address) ->
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=agent_name_used_twice other={0} note=\"normal once after a move to another address\"",
                        address);
            case GossipEffect.LeaveSent _ -> leaveSent.countDown();
        }
    }

    /// Announces to the other agents that this agent is leaving, and waits up to five seconds until
    /// the announcement has been spread.
    void leave() {
        step(new GossipInput.Leave());
        try {
            if (!leaveSent.await(LEAVE_SECONDS, TimeUnit.SECONDS)) {
                LOG.log(System.Logger.Level.WARNING, "event=leave_not_sent");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        loop.shutdownNow();
    }
}
