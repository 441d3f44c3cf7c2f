package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.MessagingFixture.GROUP;
import static io.althing.feature.messaging.state.MessagingFixture.TOPIC;
import static io.althing.feature.messaging.state.MessagingFixture.handles;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.api.v1.GroupProgress;
import io.althing.api.v1.MessageState;
import io.althing.api.v1.TraceMessageRequest;
import io.althing.feature.messaging.service.nativeapi.MessageTrace;
import io.althing.feature.messaging.state.entry.FailedMessage;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.FailureReport;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the traces of messages and the errors of dead letters with a model, on random histories.
class FailedMessagesTest {
    private static final int ATTEMPTS = 2;
    private static final String DEAD_LETTERS = ConsumerGroup.deadLetters(GROUP);

    private final MessagingFixture broker = MessagingFixture.of(TopicType.ANY);

    /// By the offset of a message, which is also its body.
    private final List<MessageState> states = new ArrayList<>();
    private final TreeMap<Integer, String> errors = new TreeMap<>();

    @ParameterizedTest
    @MethodSource("seeds")
    void everyMessageShowsItsOutcomeAndItsLastError(int seed) {
        var random = new Random(seed);
        broker.raiseFeatureLevel();
        broker.group(false, ATTEMPTS);
        broker.tryTake(1);
        for (int step = 0; step < 80; step++) {
            switch (random.nextInt(4)) {
                case 0, 1 -> {
                    broker.publish(Integer.toString(states.size()));
                    states.add(MessageState.MESSAGE_WAITING);
                }
                case 2 -> consume(random);
                default -> repair(random);
            }
            compare();
        }
        if (seed % 2 == 0) {
            broker.done(new MessagingOperation.DeleteTopic(TOPIC), new MessagingOperation.DeleteTopic(DEAD_LETTERS));
        }
        broker.pass(2 * Topic.RETENTION_MILLIS_DEFAULT);
        assertThat(failureRows()).isZero();
    }

    static IntStream seeds() {
        return IntStream.range(0, 6 * Integer.getInteger("althing.effort", 1));
    }

    private enum Outcome {
        ACKNOWLEDGE,
        REJECT,
        GIVE_UP,
        EXPIRE
    }

    private void consume(Random random) {
        var delivery = broker.tryTake(1 + random.nextInt(6));
        if (delivery == null) {
            return;
        }
        var outcome = Outcome.values()[random.nextInt(Outcome.values().length)];
        var reports = new ArrayList<FailureReport>();
        for (var each : delivery.messages()) {
            int number = Integer.parseInt(each.message().message().body().toString());
            String error = "error " + random.nextInt();
            reports.add(new FailureReport(1, error, "mail-1"));
            boolean isDead = outcome == Outcome.GIVE_UP
                    || each.attempt() == ATTEMPTS
                    || states.get(number) == MessageState.MESSAGE_DEAD_LETTER;
            assertThat(states.get(number)).isNotIn(MessageState.MESSAGE_CONSUMED, MessageState.MESSAGE_DISCARDED);
            states.set(number, isDead ? MessageState.MESSAGE_DEAD_LETTER : MessageState.MESSAGE_UNACKNOWLEDGED);
            if (outcome == Outcome.ACKNOWLEDGE) {
                states.set(number, MessageState.MESSAGE_CONSUMED);
                errors.remove(number);
            } else if (outcome != Outcome.EXPIRE) {
                errors.put(number, error);
            } else if (isDead) {
                errors.putIfAbsent(number, "no response");
            }
        }
        switch (outcome) {
            case ACKNOWLEDGE -> broker.acknowledge(handles(delivery));
            case REJECT -> broker.done(new MessagingOperation.Reject(TOPIC, GROUP, handles(delivery), 0, reports));
            case GIVE_UP -> broker.done(new MessagingOperation.GiveUp(TOPIC, GROUP, handles(delivery), reports));
            case EXPIRE -> broker.pass(2 * MessagingFixture.EXPIRES_MILLIS);
        }
    }

    /// Returns the numbers of all dead letters by their offsets.
    private TreeMap<Long, Integer> deadLetters() {
        var found = new TreeMap<Long, Integer>();
        broker.reader()
                .messages(DEAD_LETTERS, 0, 0, 1_000, 1 << 20)
                .forEach(each -> found.put(
                        each.position().offset(),
                        Integer.valueOf(each.message().body().toString())));
        return found;
    }

    private void repair(Random random) {
        var letters = deadLetters();
        var offsets =
                letters.keySet().stream().filter(_ -> random.nextInt(3) == 0).toList();
        if (offsets.isEmpty()) {
            return;
        }
        if (random.nextBoolean()) {
            broker.done(new MessagingOperation.ReplaySelected(TOPIC, GROUP, offsets));
            return;
        }
        long before = random.nextBoolean() ? offsets.getFirst() : 0;
        var gone = before > 0 ? letters.headMap(before).keySet() : offsets;
        assertThat(broker.done(
                        new MessagingOperation.DiscardDeadLetters(GROUP, before > 0 ? List.of() : offsets, before)))
                .containsExactly(new MessagingResponse.Discarded(gone.size()));
        gone.forEach(offset -> states.set(letters.get(offset), MessageState.MESSAGE_DISCARDED));
    }

    private void compare() {
        var letters = deadLetters();
        for (int number = 0; number < states.size(); number++) {
            var progress = trace(number);
            assertThat(progress.getState()).as("message %d", number).isEqualTo(states.get(number));
            assertThat(progress.getFailure().getError().split(":", 2)[0]).isEqualTo(errors.getOrDefault(number, ""));
            assertThat(letters.containsValue(number)).isEqualTo(states.get(number) == MessageState.MESSAGE_DEAD_LETTER);
        }
        letters.forEach((offset, number) -> assertThat(broker.reader()
                        .failed(FailedMessage.Key.ofDeadLetter(GROUP, offset))
                        .failure()
                        .error())
                .startsWith(errors.get(number)));
        assertThat(failureRows()).isEqualTo(errors.size() + letters.size());
    }

    private GroupProgress trace(long offset) {
        var request = TraceMessageRequest.newBuilder().setTopic(TOPIC);
        request.getPositionBuilder().setOffset(offset);
        assertThat(MessageTrace.of(broker.reader(), request.build(), _ -> false).getGroupsList())
                .isEmpty();
        return MessageTrace.of(broker.reader(), request.build(), _ -> true).getGroups(0);
    }

    private int failureRows() {
        return MessagingTables.FAILURES.all().count(broker.store.keys(MessagingModule.NUMBER));
    }

    @Test
    void aDeadLetterFromLevelOneIsFoundByItsIdAndCanBeDiscarded() {
        broker.publish(new Message("m-1", "", "", List.of(), new TreeMap<>(), Bytes.EMPTY, 0));
        broker.done(new MessagingOperation.GiveUp(TOPIC, GROUP, handles(broker.take(1)), List.of()));
        assertThat(failureRows()).isZero();
        broker.raiseFeatureLevel();

        assertThat(trace(0).getState()).isEqualTo(MessageState.MESSAGE_DEAD_LETTER);
        broker.done(new MessagingOperation.DiscardDeadLetters(GROUP, List.of(0L), 0));
        assertThat(deadLetters()).isEmpty();
    }

    @Test
    void aMessageThatTheFilterHasSkippedIsNotConsumed() {
        broker.publish(MessagingFixture.tagged("a", "new"));
        broker.done(MessagingFixture.take(1, "paid", 0, false));

        assertThat(trace(0).getState()).isEqualTo(MessageState.MESSAGE_FILTERED);
    }

    @Test
    void theLargestDeliveryCanFailWithTheLongestErrors() {
        broker.raiseFeatureLevel();
        broker.publish(
                Collections.nCopies(1_000, MessagingFixture.message("1", "")).toArray(Message[]::new));
        var report = FailureReport.of(1_000, "错".repeat(5_000), "错".repeat(5_000));

        broker.done(new MessagingOperation.GiveUp(TOPIC, GROUP, handles(broker.take(1_000)), List.of(report)));

        assertThat(trace(999).getFailure().getError()).isEqualTo("错".repeat(333));
    }
}
