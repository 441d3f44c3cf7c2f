package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.service.ConnectedProducers;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.simulation.check.Checks;
import io.althing.simulation.cluster.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// Runs simulated producers and consumers on one topic. [GroupHistory] checks what the consumers
/// receive.
public final class MessagingWorkload {
    static final String TOPIC = "orders";

    private static final int FIRST_CLIENT = 501;
    private static final int ATTEMPTS_MAX = 3;

    private final MessagingMembers members;
    private final Producers producers;
    private final Consumers consumers;
    private final List<GroupHistory> groups;
    private boolean isStarted;

    /// @param pauseNanosMax the longest pause between two sends of one producer
    public MessagingWorkload(SimScheduler simScheduler, MessagingMembers members, long pauseNanosMax) {
        this.members = members;
        this.producers = new Producers(simScheduler, members, pauseNanosMax);
        this.consumers = new Consumers(simScheduler, members, producers.sent);
        this.groups = List.of(group("mail", false, ""), group("stock", true, ""), group("reports", true, "tag1"));
    }

    private GroupHistory group(String name, boolean isOrdered, String filter) {
        return new GroupHistory(new ConsumerGroup(name, isOrdered, ATTEMPTS_MAX, 100, 1_000), filter);
    }

    /// Creates the topic and the groups, and starts the clients.
    ///
    /// @param clients the number of producers. Each group gets half as many consumers
    public void start(int clients) {
        var setUp = new ArrayList<MessagingOperation>();
        setUp.add(new MessagingOperation.SaveTopic(new Topic(TOPIC, TopicType.ANY, 2, 1L << 40, 1L << 40), true));
        groups.forEach(each -> setUp.add(new MessagingOperation.SaveGroup(each.group, true)));
        setUp(setUp, clients);
    }

    /// Executes the setup operations in order, and then starts the clients. Retries each operation,
    /// because a new cluster does not accept requests immediately.
    private void setUp(List<MessagingOperation> operations, int clients) {
        if (producers.isClosed) {
            return;
        }
        if (operations.isEmpty()) {
            isStarted = true;
            for (int i = 0; i < clients; i++) {
                producers.start(FIRST_CLIENT + i);
            }
            for (int i = 0; i < clients / 2 * groups.size(); i++) {
                consumers.start(FIRST_CLIENT + clients + i, groups.get(i % groups.size()));
            }
            return;
        }
        members.write(
                FIRST_CLIENT,
                operations.getFirst(),
                response -> setUp(
                        response instanceof MessagingResponse ? operations.subList(1, operations.size()) : operations,
                        clients));
    }

    /// Returns the producer that is connected to a member. It answers transaction checks on behalf
    /// of all senders.
    public ConnectedProducers.Producer producerAt(long member) {
        return producers.new Connection(member);
    }

    static void checkStored(SentMessage message, StoredMessage stored) {
        if (stored.position().queue() != Position.DEAD_LETTERS) {
            message.isAt(stored.position());
        }
        Checks.require(
                stored.storedMillis() >= message.deliverAtMillis,
                () -> "was delivered early, at " + stored.storedMillis() + ": " + message);
    }

    /// Stops the producers, and lets the consumers process all remaining messages without failures.
    public void calm() {
        producers.isClosed = true;
        consumers.isCalm = true;
    }

    /// Returns whether all messages were consumed, and stops the consumers if so.
    public boolean isOver(MessagingReader reader) {
        if (!isStarted) {
            return producers.isClosed;
        }
        boolean isOver = producers.isIdle()
                && reader.scheduled() == 0
                && reader.nextCheckMillis() == Long.MAX_VALUE
                && groups.stream().allMatch(each -> isConsumed(reader, each.group.name()));
        consumers.isStopped |= isOver;
        return isOver;
    }

    private static boolean isConsumed(MessagingReader reader, String group) {
        var state = reader.state(TOPIC, group);
        return state != null && state.waiting() + state.delivered() + state.retries() + state.blocked() == 0;
    }

    public int sent() {
        return producers.sent.size();
    }

    public int received() {
        return groups.stream().mapToInt(each -> each.received(1)).sum();
    }

    /// Returns how many messages were received at their last attempt before becoming dead letters.
    public int receivedAtLast() {
        return groups.stream().mapToInt(each -> each.received(ATTEMPTS_MAX)).sum();
    }

    /// Compares what was received with what was sent, after all of it was consumed.
    ///
    /// @throws AssertionError if a guarantee is violated
    public void check(MessagingReader reader) {
        groups.forEach(each -> each.check(producers.sent.values(), reader));
        var last = new TreeMap<String, Position>();
        for (int i = 1; i <= producers.sent.size(); i++) {
            var message = Objects.requireNonNull(producers.sent.get("m" + i));
            var position = message.position();
            if (message.isInOrder() && position != null) {
                var before = last.put(message.producer + " " + message.orderKey, position);
                Checks.require(
                        before == null || before.compareTo(position) < 0,
                        () -> "is after a later message: " + before + "; " + message);
            }
        }
    }
}
