package io.althing.feature.keys.simulation;

import io.althing.client.keys.TransactOptions;
import io.althing.client.kv.Keys;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.feature.messaging.MessagingFeature;
import io.althing.feature.messaging.service.ConnectedConsumers;
import io.althing.feature.messaging.service.ConnectedProducers;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.GroupState;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.feature.transactions.service.CallOutcomes;
import io.althing.feature.transactions.service.CoordinatorSettings;
import io.althing.feature.transactions.service.ParticipantCaller;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.platform.feature.Features;
import io.althing.simulation.cluster.CrashPolicy;
import io.althing.simulation.cluster.FaultInjector;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.LinkConditions;
import io.althing.simulation.script.Randomness;
import io.althing.simulation.script.ScheduledFault;
import io.althing.simulation.script.SimFaultKind;
import io.althing.simulation.script.SimulationScript;
import io.althing.store.StoreView;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One simulated run of atomic steps: competing consumers process the orders of an [OrderEffects] on a
/// cluster with the real consensus and controllers. Members crash, pause and are cut off as the seed
/// says, and the leader is killed every few seconds.
public final class StepRun implements SimMember.Provider {
    private static final long SECOND = 1_000_000_000L;
    private static final long FAULTS_NANOS = 30 * SECOND;
    private static final long END_NANOS = FAULTS_NANOS + 90 * SECOND;
    private static final int CONSUMERS = 5;
    private static final Set<String> FEATURES = Set.of("messaging", "transactions", "keys");

    private final TurnScheduler scheduler;
    private final SimCluster cluster;
    private final FaultInjector faults;
    private final RandomGenerator random;
    private final StepNetwork network;
    private final OrderEffects book = new OrderEffects();
    private int working = 1 + CONSUMERS;
    private boolean isPublished;
    private final boolean hasOperator;

    /// The lock or semaphore that protects the journal.
    private final ResourceRequest guard;

    private StepRun(long seed, boolean hasOperator) {
        this.hasOperator = hasOperator;
        this.guard = hasOperator && seed % 2 == 1
                ? new ResourceRequest(ResourceType.SEMAPHORE, Bytes.utf8(OrderEffects.JOURNAL), 1)
                : new ResourceRequest(ResourceType.LOCK, Bytes.utf8(OrderEffects.JOURNAL), ResourceRequest.ALL);
        SimulationScript drawn = SimulationScript.draw(seed);
        // Lost disks, new members and wrong clocks are left to the other runs, whose checks know their rules.
        List<ScheduledFault> kept = drawn.scheduledFaults().stream()
                .filter(each -> !each.simFaultKind().isDamage()
                        && each.simFaultKind() != SimFaultKind.RECONFIGURE
                        && each.simFaultKind() != SimFaultKind.CLOCK_JUMP)
                .toList();
        var events = new SimScheduler(new Randomness(seed), TraceListener.NONE);
        scheduler = new TurnScheduler(events);
        random = events.randomness().of("steps", 0);
        cluster = new SimCluster(events, drawn.simConditions(), List.of());
        faults = new FaultInjector(
                events, cluster, new SimulationScript(seed, drawn.simConditions(), kept), (_, _) -> {});
        network = new StepNetwork(scheduler, cluster, random);
    }

    /// Runs the simulation with one seed, and returns how often each thing has happened.
    ///
    /// @throws AssertionError if an order does not have exactly one effect of each kind
    public static SortedMap<String, Long> run(long seed) {
        return run(new StepRun(seed, false));
    }

    /// Works like [#run(long)], while a [StepOperator] issues and repeats commands. The group allows so few
    /// attempts that orders become dead letters.
    public static SortedMap<String, Long> runWithOperator(long seed) {
        return run(new StepRun(seed, true));
    }

    private static SortedMap<String, Long> run(StepRun run) {
        run.cluster.addProvider(run);
        run.cluster.members().forEach(run.cluster::start);
        run.faults.start();
        run.scheduler.after(4 * SECOND, run::killLeader);
        run.scheduler.after(END_NANOS, () -> {
            throw new AssertionError("the orders are not processed although all faults have ended: " + run.work() + "; "
                    + run.working + " clients run, and their last error was " + run.network.lastError());
        });
        run.scheduler.start(run::direct);
        run.scheduler.run();
        return run.book.counts();
    }

    private void killLeader() {
        if (scheduler.nowNanos() >= FAULTS_NANOS) {
            faults.healAll();
            cluster.network.conditions(LinkConditions.GOOD);
            network.heal();
            return;
        }
        cluster.leader().ifPresent(leader -> {
            leader.crash(CrashPolicy.values()[random.nextInt(CrashPolicy.values().length)]);
            book.count("leaders killed");
        });
        scheduler.after(SECOND, () -> {
            cluster.healNetwork();
            cluster.members().forEach(cluster::start);
        });
        scheduler.after(random.nextLong(4 * SECOND, 8 * SECOND), this::killLeader);
    }

    private void direct() {
        var setUp = new ArrayList<MessagingOperation>();
        OrderEffects.TOPICS.forEach(
                name -> setUp.add(new MessagingOperation.SaveTopic(Topic.of(name, TopicType.ANY), false)));
        setUp.add(new MessagingOperation.SaveGroup(
                new ConsumerGroup(OrderEffects.GROUP, false, hasOperator ? 1 : 1_000, 1, 1), false));
        while (network.write(MessagingModule.MACHINE.command(new MessagingRequest(setUp, null))) == null) {
            network.pause(SECOND);
        }
        scheduler.start(this::publish);
        IntStream.range(0, CONSUMERS).forEach(number -> scheduler.start(() -> consume(number)));
        if (hasOperator) {
            working++;
            scheduler.start(this::operate);
        }
        while (working > 0 || !isDone() || !haveSameState()) {
            scheduler.pause(SECOND);
        }
        StoreView store = cluster.leader().orElseThrow().member().store();
        Features.stateMachines().all().forEach(module -> module.checkInvariants(store.keys(module.number())));
        var keys = new TreeMap<String, Long>();
        TransactingClient.of(network, false)
                .transact(
                        TransactOptions.defaults(),
                        tx -> tx.scan(Keys.prefix(""))
                                .forEach(each -> keys.put(
                                        each.key().utf8(),
                                        Long.valueOf(each.value().utf8()))));
        book.check(store, keys);
    }

    private void publish() {
        var producer = new NumberedClient("producer", network, random, book);
        for (int order = 1; order <= OrderEffects.ORDERS; order++) {
            producer.publish(order);
            network.pause(SECOND / 5);
        }
        isPublished = true;
        working--;
    }

    private void operate() {
        var operator = new StepOperator(network, cluster, random, book, guard);
        while (!isDone()) {
            operator.act();
        }
        working--;
    }

    private void consume(int number) {
        var consumer = new StepConsumer("consumer " + number, network, cluster, random, book, guard);
        while (!isDone()) {
            consumer.poll(number % 2 == 0);
        }
        working--;
    }

    private boolean isDone() {
        return work().isEmpty();
    }

    /// Returns what is left to do, according to the leader.
    private List<String> work() {
        if (!isPublished || cluster.leader().isEmpty()) {
            return List.of("the publication of orders, or an election");
        }
        StoreView store = cluster.leader().orElseThrow().member().store();
        var messages = new MessagingReader(store.keys(MessagingModule.NUMBER));
        var sagas = new TransactionReader(store.keys(TransactionsModule.NUMBER)).totals();
        GroupState group = messages.state("orders", OrderEffects.GROUP);
        var left = new ArrayList<String>();
        if (group == null
                || messages.queue("orders", 0).nextOffset() < OrderEffects.ORDERS
                || messages.deadLetters(OrderEffects.GROUP) > 0
                || group.waiting() + group.delivered() + group.retries() > 0) {
            left.add("orders in " + group);
        }
        if (sagas.active() + sagas.committing() + sagas.rollingBack() > 0) {
            left.add("sagas in " + sagas);
        }
        return left;
    }

    private boolean haveSameState() {
        return scheduler.nowNanos() > FAULTS_NANOS + 8 * SECOND
                && cluster.up().stream()
                                .map(each -> each.member().status().stateHash())
                                .distinct()
                                .count()
                        == 1;
    }

    @Override
    public boolean leavesOut(String feature) {
        return !FEATURES.contains(feature);
    }

    @Override
    public <T> @Nullable T provide(Class<T> type, SimMember member) {
        if (type == ConnectedConsumers.class) {
            return type.cast(new ConnectedConsumers(member.member()));
        }
        ParticipantCaller warehouse = call -> {
            book.shipped(call.transaction());
            return CompletableFuture.completedFuture(CallOutcomes.succeeded(call, "", new byte[0]));
        };
        return Stream.of(
                        warehouse,
                        CoordinatorSettings.DEFAULT,
                        MessagingFeature.GroupRetention.DEFAULT,
                        new ConnectedProducers())
                .filter(type::isInstance)
                .map(type::cast)
                .findAny()
                .orElse(null);
    }
}
