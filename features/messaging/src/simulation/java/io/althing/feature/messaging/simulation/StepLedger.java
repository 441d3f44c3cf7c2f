package io.althing.feature.messaging.simulation;

import static io.althing.feature.messaging.simulation.OperatedGroup.DEAD_LETTERS;
import static io.althing.feature.messaging.simulation.OperatedGroup.GROUP;
import static io.althing.feature.messaging.simulation.OperatedGroup.TOPIC;

import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.simulation.check.Checks;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Follows the commands of an [OperatedGroup], and checks these guarantees:
///
/// - A message has at most one open delivery.
/// - A message has at most one committed step. Only a seek, or an operator who creates the group
///   again, allows one more.
/// - A message gets its step unless an operator has skipped or deleted it.
/// - A message whose handler never fails loses no attempt.
/// - The messages that a crashed consumer held are delivered alone.
///
/// A message is identified by its text.
final class StepLedger {
    /// One message of a delivery.
    private record Slot(long delivery, Position position) {}

    private record Open(String text, long lease) {}

    private static final Comparator<Slot> SLOTS =
            Comparator.comparingLong(Slot::delivery).thenComparing(Slot::position);

    /// The messages that may get a step.
    private final Set<String> allowed = new TreeSet<>();

    /// The messages that must get a step.
    private final Set<String> owed = new TreeSet<>();

    /// The messages whose next delivery must be alone.
    private final Set<String> isolated = new TreeSet<>();

    private final SortedMap<String, Long> counts = new TreeMap<>();
    private SortedMap<Slot, Open> open = new TreeMap<>(SLOTS);

    static String text(StoredMessage message) {
        return message.message().body().toString();
    }

    static List<String> deadLetters(MessagingReader reader) {
        return reader.messages(DEAD_LETTERS, 0, 0, 1_000, 1 << 20).stream()
                .map(StepLedger::text)
                .toList();
    }

    private static List<String> stored(MessagingReader reader, Predicate<StoredMessage> isSelected) {
        return IntStream.range(0, reader.topic(TOPIC) instanceof Topic topic ? topic.queues() : 0)
                .mapToObj(queue -> reader.messages(TOPIC, queue, 0, 1_000, 1 << 20))
                .flatMap(List::stream)
                .filter(isSelected)
                .map(StepLedger::text)
                .toList();
    }

    /// Records an operation that the store has accepted.
    void applied(
            MessagingOperation operation,
            MessagingResponse.Result result,
            List<String> deadLettersBefore,
            MessagingReader reader) {
        count(operation.getClass().getSimpleName());
        switch (operation) {
            case MessagingOperation.Publish publish ->
                expect(publish.messages().stream()
                        .map(each -> each.body().toString())
                        .toList());
            case MessagingOperation.SaveGroup _
            when result.equals(new MessagingResponse.Saved(true)) -> moved(reader, _ -> true, _ -> true);
            case MessagingOperation.SeekTime seek ->
                moved(reader, _ -> true, each -> each.storedMillis() >= seek.toMillis());
            case MessagingOperation.SeekOffset seek ->
                moved(
                        reader,
                        each -> each.position().queue() == seek.queue(),
                        each -> each.position().offset() >= seek.offset());
            case MessagingOperation.DeleteTopic(var topic)
            when topic.equals(TOPIC) -> {
                owed.retainAll(reader.topic(DEAD_LETTERS) == null ? List.of() : deadLettersBefore);
                isolated.clear();
            }
            case MessagingOperation.DeleteTopic _ -> deadLettersBefore.forEach(owed::remove);
            case MessagingOperation.DeleteGroup _ -> isolated.clear();
            case MessagingOperation.DiscardDeadLetters _ -> {
                var discarded = new ArrayList<>(deadLettersBefore);
                discarded.removeAll(deadLetters(reader));
                discarded.forEach(owed::remove);
            }
            default -> {}
        }
    }

    private void moved(MessagingReader reader, Predicate<StoredMessage> isAffected, Predicate<StoredMessage> isAhead) {
        stored(reader, isAffected.and(isAhead.negate())).forEach(owed::remove);
        expect(stored(reader, isAffected.and(isAhead)));
        isolated.clear();
    }

    private void expect(List<String> texts) {
        allowed.addAll(texts);
        owed.addAll(texts);
    }

    void committed(String text) {
        Checks.require(allowed.remove(text), () -> "has a second step without a seek: " + text);
        owed.remove(text);
        count("steps committed");
    }

    /// Records that the consumer with this lease is about to crash.
    void crashed(long lease) {
        var held = heldBy(lease);
        if (held.size() > 1) {
            isolated.addAll(held);
            count("crashes with several messages");
        }
    }

    private List<String> heldBy(long lease) {
        return open.values().stream()
                .filter(each -> each.lease() == lease)
                .map(Open::text)
                .toList();
    }

    boolean isOpen(Handle handle) {
        return open.containsKey(new Slot(handle.delivery(), handle.position()));
    }

    /// Checks the deliveries that are open after a command.
    void checkDeliveries(KeyspaceView keys) {
        var reader = new MessagingReader(keys);
        var before = open;
        var added = new ArrayList<Open>();
        open = new TreeMap<>(SLOTS);
        for (var row : MessagingTables.DELIVERIES.where(TOPIC, GROUP).rows(keys, Integer.MAX_VALUE)) {
            for (var entry : row.value().entries()) {
                var slot = new Slot(row.key().id(), entry.position());
                Open known = before.get(slot);
                // The text is read only once, because an operator can delete the message meanwhile.
                String text = known != null
                        ? known.text()
                        : text(Objects.requireNonNull(reader.message(TOPIC, GROUP, entry.position())));
                var now = new Open(text, row.lease());
                open.put(slot, now);
                if (known == null) {
                    added.add(now);
                    boolean isInnocent = FailingConsumer.Handler.of(text) == FailingConsumer.Handler.WORKS;
                    Checks.require(!isInnocent || entry.attempt() == 1, () -> "has lost an attempt: " + text);
                }
            }
        }
        added.forEach(this::checkNew);
        for (String text : deadLetters(reader)) {
            Checks.require(
                    FailingConsumer.Handler.of(text) != FailingConsumer.Handler.WORKS,
                    () -> "is a dead letter although its handler never fails: " + text);
        }
    }

    private void checkNew(Open delivery) {
        String text = delivery.text();
        Checks.require(
                open.values().stream().filter(each -> each.text().equals(text)).count() == 1,
                () -> "has two open deliveries: " + text);
        Checks.require(
                !isolated.remove(text) || heldBy(delivery.lease()).size() == 1,
                () -> "is not alone after a crash: " + text + " in " + heldBy(delivery.lease()));
    }

    /// Checks that each message that must get a step is still on its way, or is a dead letter. The
    /// check at the end of a run is not enough, because a later seek can hide a loss.
    void checkNothingIsLost(MessagingReader reader) {
        List<Long> next = reader.offsets(TOPIC, GROUP);
        if (next.isEmpty() || reader.topic(TOPIC) == null) {
            return;
        }
        var unsettled = new TreeSet<>(reader.unsettled(TOPIC, GROUP).toList());
        var lost = new TreeSet<>(owed);
        deadLetters(reader).forEach(lost::remove);
        stored(
                        reader,
                        each -> unsettled.contains(each.position())
                                || each.position().offset()
                                        >= next.get(each.position().queue()))
                .forEach(lost::remove);
        Checks.require(lost.isEmpty(), () -> "these messages are lost: " + lost);
    }

    Set<String> owed() {
        return owed;
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    SortedMap<String, Long> counts() {
        return counts;
    }
}
