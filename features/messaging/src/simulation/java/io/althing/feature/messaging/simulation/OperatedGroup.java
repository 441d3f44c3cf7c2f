package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModules;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// One simulated run of a consumer group on one store, while a [GroupOperator] issues and repeats
/// every administrative command. The handlers of some messages crash their consumer, hang or
/// throw. [StepLedger] checks the guarantees after each command.
public final class OperatedGroup {
    static final String TOPIC = "orders";
    static final String GROUP = "billing";
    static final String DEAD_LETTERS = ConsumerGroup.deadLetters(GROUP);

    private static final long TICK_MILLIS = 100;
    private static final int BUSY_TICKS = 500;
    private static final int CALM_TICKS = 3_000;
    private static final int CONSUMERS = 3;

    final RandomGenerator random;
    final StepLedger ledger = new StepLedger();
    private final Store store =
            Store.open(new MemoryDirectory().open(), StateMachineModules.of(MessagingModule.MACHINE));
    long nowMillis = 1_000_000;

    /// If true, no handler and no member fails any more.
    boolean isCalm;

    private long index;

    private OperatedGroup(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /// Runs the simulation with one seed, and returns how often each thing has happened.
    ///
    /// @throws AssertionError if a guarantee is violated
    public static SortedMap<String, Long> run(long seed) {
        var run = new OperatedGroup(seed);
        try {
            run.run();
        } catch (AssertionError | IllegalStateException e) {
            throw new AssertionError("seed " + seed + ", log entry " + run.index + ": " + e.getMessage(), e);
        }
        return run.ledger.counts();
    }

    private void run() {
        apply(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST));
        var operator = new GroupOperator(this);
        var consumers = IntStream.range(0, CONSUMERS)
                .mapToObj(number -> new FailingConsumer(this, number > 0))
                .toList();
        operator.repair();
        for (int tick = 0; tick < BUSY_TICKS; tick++) {
            if (happens(6)) {
                publish();
            }
            operator.act();
            tick(consumers);
        }
        isCalm = true;
        for (int tick = 0; tick < CALM_TICKS && !ledger.owed().isEmpty(); tick++) {
            operator.repair();
            tick(consumers);
        }
        if (!ledger.owed().isEmpty()) {
            throw new AssertionError("these messages are stuck: " + ledger.owed());
        }
    }

    private void tick(List<FailingConsumer> consumers) {
        nowMillis += TICK_MILLIS;
        // The controller is sometimes late, so that commands also meet topics that are half deleted.
        if (reader().nextDueMillis() <= nowMillis && !happens(3)) {
            write(new MessagingOperation.RunDue());
        }
        consumers.forEach(FailingConsumer::act);
        ledger.checkNothingIsLost(reader());
        MessagingModule.MACHINE.checkInvariants(store.keys(MessagingModule.NUMBER));
    }

    private void publish() {
        var messages = IntStream.range(0, random.nextInt(1, 4))
                .mapToObj(number -> {
                    String text = FailingConsumer.Handler.draw(random) + " " + index + "." + number;
                    String orderKey = random.nextBoolean() ? "" : "key " + random.nextInt(3);
                    return new Message("", orderKey, "", List.of(), Collections.emptySortedMap(), Bytes.utf8(text), 0);
                })
                .toList();
        write(new MessagingOperation.Publish(TOPIC, messages, "", 0, 0));
    }

    static Topic topic(int queues) {
        return Topic.of(TOPIC, TopicType.ANY, queues);
    }

    /// Decides whether a rare event happens. In the calm phase, none does.
    boolean happens(int onceIn) {
        return !isCalm && random.nextInt(onceIn) == 0;
    }

    MessagingReader reader() {
        return new MessagingReader(keys());
    }

    KeyspaceView keys() {
        return store.keys(MessagingModule.NUMBER);
    }

    ModuleResponse write(MessagingOperation operation) {
        var lettersBefore = StepLedger.deadLetters(reader());
        var result = apply(MessagingModule.MACHINE.command(MessagingRequest.of(operation)));
        ModuleResponse response = ((CommandResult.ModuleResult) result).response();
        if (response instanceof MessagingResponse done) {
            ledger.applied(operation, done.results().getFirst(), lettersBefore, reader());
        }
        ledger.checkDeliveries(keys());
        return response;
    }

    CommandResult apply(Command command) {
        var result = store.apply(1, ++index, nowMillis, List.of(command)).getFirst();
        store.publish();
        return result;
    }
}
