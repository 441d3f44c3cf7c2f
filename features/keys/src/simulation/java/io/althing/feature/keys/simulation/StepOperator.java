package io.althing.feature.keys.simulation;

import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.simulation.cluster.SimCluster;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// The operator of a [StepRun], who issues and repeats the commands of groups, topics, sagas and
/// locks after which each order must still have exactly one effect. The commands that skip or
/// repeat effects on purpose are left to the runs of their features, which have models for them.
final class StepOperator {
    private static final long PAUSE_NANOS = 500_000_000L;

    private final StepNetwork network;
    private final SimCluster cluster;
    private final RandomGenerator random;
    private final OrderEffects book;
    private final ResourceRequest guard;

    /// @param guard the lock or semaphore that protects the journal
    StepOperator(
            StepNetwork network, SimCluster cluster, RandomGenerator random, OrderEffects book, ResourceRequest guard) {
        this.network = network;
        this.cluster = cluster;
        this.random = random;
        this.book = book;
        this.guard = guard;
    }

    /// Issues one command, and repeats it up to twice. Once the faults have ended, the command is
    /// always a replay.
    void act() {
        network.pause(PAUSE_NANOS);
        Optional<Command> command = network.hasFaults()
                ? cluster.leader().flatMap(leader -> draw(leader.member().store()))
                : Optional.of(replay());
        for (int i = random.nextInt(1, 4); i > 0 && command.isPresent(); i--) {
            network.write(command.orElseThrow());
            book.count("commands of the operator");
            network.pause(PAUSE_NANOS);
        }
    }

    private Optional<Command> draw(StoreView store) {
        return switch (random.nextInt(9)) {
            case 0 -> {
                var group = new ConsumerGroup(OrderEffects.GROUP, random.nextBoolean(), random.nextInt(1, 3), 1, 1);
                yield Optional.of(messaging(new MessagingOperation.SaveGroup(group, false)));
            }
            case 1 -> {
                var topic = new Topic("orders", TopicType.ANY, 1, random.nextLong(1L << 30, 1L << 40), 1L << 40);
                yield Optional.of(messaging(new MessagingOperation.SaveTopic(topic, false)));
            }
            case 2 -> {
                List<Long> offsets = List.of(random.nextLong(10), random.nextLong(10));
                yield Optional.of(
                        messaging(new MessagingOperation.ReplaySelected("orders", OrderEffects.GROUP, offsets)));
            }
            case 3, 4 -> ofLock(store);
            case 5 -> ofSaga(store);
            default -> Optional.of(replay());
        };
    }

    private static Command messaging(MessagingOperation operation) {
        return MessagingModule.MACHINE.command(MessagingRequest.of(operation));
    }

    private static Command replay() {
        return messaging(new MessagingOperation.ReplayDeadLetters("orders", OrderEffects.GROUP, 0, 100));
    }

    private Optional<Command> ofLock(StoreView store) {
        if (guard.resourceType() == ResourceType.SEMAPHORE && random.nextBoolean()) {
            return Optional.of(CoordinationModule.MACHINE.command(
                    random.nextBoolean()
                            ? new CoordinationRequest.DeleteSemaphore(guard.name())
                            : new CoordinationRequest.ResizeSemaphore(guard)));
        }
        return new CoordinationQueries(store.keys(CoordinationModule.NUMBER))
                .status(guard.id(), 1).holders().stream()
                        .findFirst()
                        .map(holder -> random.nextBoolean()
                                ? new Command.RevokeLease(holder.ownerId().session())
                                : CoordinationModule.MACHINE.command(new CoordinationRequest.ForceRelease(
                                        holder.ownerId(), guard.id(), holder.token(), "operator")));
    }

    private Optional<Command> ofSaga(StoreView store) {
        List<String> ids = new TransactionReader(store.keys(TransactionsModule.NUMBER))
                .ids("")
                .toList();
        if (ids.isEmpty()) {
            return Optional.empty();
        }
        String id = ids.get(random.nextInt(ids.size()));
        TransactionOperation operation = switch (random.nextInt(3)) {
            case 0 -> new TransactionOperation.RetryNow(id, "");
            case 1 -> new TransactionOperation.Decide(id, true, "by hand");
            default -> {
                book.shipped(id);
                yield new TransactionOperation.Resolve(id, "ship", "shipped by hand", false);
            }
        };
        return Optional.of(TransactionsModule.MACHINE.command(TransactionRequest.of(List.of(operation))));
    }
}
