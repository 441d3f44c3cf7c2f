package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.service.ConnectedConsumers;
import io.althing.feature.messaging.service.ConsumerLease;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.concurrent.Background;
import io.althing.simulation.check.Checks;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/// Simulates consumers that connect to members, wait on an empty topic, and then abandon their
/// requests. After all faults are healed, it checks that those requests end, and that a member
/// keeps a lease alive for longer than its TTL.
final class IdleConsumers {
    private static final long SECOND = 1_000_000_000L;
    private static final long LONGER_THAN_TTL_NANOS = 13 * SECOND;
    private static final long SETTLING_NANOS = 60 * SECOND;
    private static final int CLIENT = 599;
    private static final String TOPIC = "idle";

    /// A consumer that is connected to one incarnation of a member's process.
    private record Connection(SimMember member, int incarnation, ConnectedConsumers consumers, ConsumerLease lease) {
        boolean isOpen() {
            return member.isUp() && member.incarnation() == incarnation;
        }
    }

    private final SimScheduler scheduler;
    private final SimCluster cluster;
    private final MessagingMembers members;
    private final RandomGenerator random;
    private final List<Connection> connections = new ArrayList<>();

    /// The ids of the requests that were given back.
    private final List<Long> abandoned = new ArrayList<>();

    private long calmNanos = Long.MAX_VALUE;
    private boolean isRunning;
    private boolean isLeaseChecked;

    IdleConsumers(SimScheduler scheduler, SimCluster cluster, MessagingMembers members) {
        this.scheduler = scheduler;
        this.cluster = cluster;
        this.members = members;
        this.random = scheduler.randomness().of("idle consumers", 0);
    }

    ConnectedConsumers connectTo(SimMember member) {
        var consumers = new ConnectedConsumers(member.member());
        connections.add(new Connection(member, member.incarnation(), consumers, consumers.newLease()));
        return consumers;
    }

    /// Starts the consumers in one of three runs only, because they make a run longer.
    void start() {
        isRunning = random.nextInt(3) == 0;
        if (isRunning) {
            createTopic();
        }
    }

    private void createTopic() {
        var save = new MessagingOperation.SaveTopic(Topic.of(TOPIC, TopicType.ANY), true);
        members.write(CLIENT, save, response -> {
            if (response == null) {
                createTopic();
            } else {
                next();
            }
        });
    }

    private void next() {
        if (calmNanos == Long.MAX_VALUE) {
            Connection connection = anyConnection();
            withLease(connection, lease -> await(connection, lease));
            scheduler.after(random.nextLong(SECOND), this::next);
        }
    }

    private Connection anyConnection() {
        return connections.get(random.nextInt(connections.size()));
    }

    private void withLease(Connection connection, LongConsumer then) {
        ifOpen(
                connection,
                () -> Background.logFailure(
                        connection.lease.id().thenAccept(id -> scheduler.after(0, () -> then.accept(id)))));
    }

    private static void ifOpen(Connection connection, Runnable task) {
        if (connection.isOpen()) {
            connection.member.attempt(task);
        }
    }

    private void await(Connection connection, long lease) {
        long id = random.nextLong(1, Long.MAX_VALUE);
        var take = new MessagingOperation.Take(TOPIC, TOPIC, "", 1, 1, 3_000, true, lease, false).withId(id);
        var stop = new MessagingOperation.StopWaiting(TOPIC, TOPIC, id);
        members.write(CLIENT, take, response -> {
            // Track only requests with a known outcome. The simulator can delay the others for longer than is
            // possible in reality.
            if (response != null) {
                abandoned.add(id);
                scheduler.after(
                        random.nextLong(2 * SECOND),
                        () -> ifOpen(connection, () -> giveBack(connection.consumers, stop)));
            }
        });
    }

    private void giveBack(ConnectedConsumers consumers, MessagingOperation.StopWaiting stop) {
        if (random.nextInt(4) == 0) {
            consumers.giveBackLater(Caller.ANONYMOUS, stop);
        } else {
            Background.logFailure(consumers.giveBack(Caller.ANONYMOUS, stop));
        }
    }

    void calm() {
        calmNanos = scheduler.nowNanos();
        if (isRunning) {
            holdLease();
        }
    }

    /// Checks that a member keeps a lease alive beyond its TTL. Tries again if the lease is not
    /// granted, or its member leaves the cluster.
    private void holdLease() {
        Connection at = anyConnection();
        var held = new Connection(at.member, at.incarnation, at.consumers, at.consumers.newLease());
        long[] lease = {0};
        withLease(held, id -> lease[0] = id);
        scheduler.after(held.isOpen() ? LONGER_THAN_TTL_NANOS : 0, () -> {
            SimMember leader = cluster.leader().orElse(null);
            if (lease[0] != 0
                    && leader != null
                    && held.isOpen()
                    && cluster.currentMembers().contains(held.member)) {
                Checks.require(
                        leader.member().store().lease(lease[0]) != null,
                        () -> "the lease of a consumer at " + held.member.id + " has ended in a healed cluster");
                isLeaseChecked = true;
            } else {
                holdLease();
            }
            ifOpen(held, held.lease::close);
        });
    }

    /// Returns whether all abandoned requests have ended. Closes the leases only then, because
    /// closing them would end the requests too.
    boolean isOver(StoreView store) {
        if (isRunning && isLeaseChecked) {
            var reader = new MessagingReader(store.keys(MessagingModule.NUMBER));
            isRunning = abandoned.stream().anyMatch(id -> reader.isWaiting(TOPIC, TOPIC, id));
            Checks.require(
                    !isRunning || scheduler.nowNanos() - calmNanos < SETTLING_NANOS,
                    () -> "a request that was given back still waits for messages");
            if (!isRunning) {
                connections.forEach(each -> ifOpen(each, each.lease::close));
            }
        }
        return !isRunning;
    }
}
