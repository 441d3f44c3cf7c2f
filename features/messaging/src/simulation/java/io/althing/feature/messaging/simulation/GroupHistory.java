package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.simulation.check.Checks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Records what the consumers of one group have received, and checks it against the delivery
/// guarantees.
final class GroupHistory {
    private static final long SECOND = 1_000_000_000L;

    /// How long after its client has given up a request can still take effect.
    private static final long LATE_NANOS = 10 * SECOND;

    final ConsumerGroup group;

    /// The tag of the messages that the group selects; empty for all messages.
    final String filter;

    private final SortedMap<String, List<Receipt>> receipts = new TreeMap<>();

    /// For each lost request, the time until which it may take messages without its consumer
    /// noticing.
    private final List<Long> lostUntilNanos = new ArrayList<>();

    GroupHistory(ConsumerGroup group, String filter) {
        this.group = group;
        this.filter = filter;
    }

    void received(Receipt receipt) {
        var message = receipt.message;
        Checks.require(filter.isEmpty() || filter.equals(message.tag), () -> "was not wanted: " + receipt);
        Checks.require(
                message.fate != SentMessage.Fate.NEVER
                        && (message.fate == SentMessage.Fate.SENT || !message.isPrepared),
                () -> "was delivered without a commit: " + receipt);
        receipts.computeIfAbsent(message.text, _ -> new ArrayList<>()).add(receipt);
    }

    /// Records a lost request: its outcome is unknown, or its consumer has crashed while waiting.
    void lost(long untilNanos) {
        lostUntilNanos.add(untilNanos + LATE_NANOS);
    }

    /// Returns how many messages the group's consumers have received at the given attempt or a
    /// later attempt.
    int received(int attempt) {
        return (int) receipts.values().stream()
                .flatMap(List::stream)
                .filter(receipt -> receipt.attempt >= attempt)
                .count();
    }

    /// Compares what was received with what was sent, after all of it was consumed.
    ///
    /// @throws AssertionError if a guarantee is violated
    void check(Collection<SentMessage> sent, MessagingReader reader) {
        var dead = new TreeSet<String>();
        for (StoredMessage each :
                reader.messages(ConsumerGroup.deadLetters(group.name()), 0, 0, Integer.MAX_VALUE, Integer.MAX_VALUE)) {
            String text = each.message().body().toString();
            Checks.require(dead.add(text), () -> "is two dead letters: " + text);
        }
        receipts.values().forEach(each -> each.sort(Comparator.comparingLong(receipt -> receipt.revision)));
        for (SentMessage message : sent) {
            var all = receipts.getOrDefault(message.text, List.of());
            for (int i = 1; i < all.size(); i++) {
                checkRepetition(all.get(i - 1), all.get(i));
            }
            if (dead.contains(message.text)) {
                checkDeadLetter(message, all);
            } else if (message.fate == SentMessage.Fate.SENT && (filter.isEmpty() || filter.equals(message.tag))) {
                Checks.require(
                        all.stream().anyMatch(each -> each.isAcknowledged || each.isMaybeAcknowledged),
                        () -> "was lost for " + group.name() + ": " + message + " " + all);
            }
        }
        if (group.isOrdered()) {
            checkOrder();
        }
    }

    private void checkRepetition(Receipt before, Receipt next) {
        Checks.require(before.endRevision == 0, () -> "was delivered after its end: " + before + "; " + next);
        boolean isExpected = before.isReturned
                || next.receivedMillis >= before.handle.expiresMillis()
                || next.receivedNanos >= before.leaseEndNanos;
        Checks.require(isExpected, () -> "was delivered again without a reason: " + before + "; " + next);
        Checks.require(
                next.receivedMillis >= before.retryMillis,
                () -> "was delivered again too early: " + before + "; " + next);
        Checks.require(
                next.attempt > before.attempt && next.attempt <= group.maxAttempts(),
                () -> "has a wrong number of attempts: " + before + "; " + next);
    }

    private void checkDeadLetter(SentMessage message, List<Receipt> all) {
        Checks.require(
                message.fate != SentMessage.Fate.NEVER && all.stream().noneMatch(each -> each.isAcknowledged),
                () -> "is a dead letter of " + group.name() + ": " + message + " " + all);
        int attempts = all.isEmpty() ? 0 : all.getLast().attempt;
        long sinceNanos = all.isEmpty() ? 0 : all.getLast().receivedNanos;
        long lost = lostUntilNanos.stream().filter(until -> until >= sinceNanos).count();
        Checks.require(
                attempts + lost >= group.maxAttempts() || all.stream().anyMatch(each -> each.isGivenUp),
                () -> "is a dead letter of " + group.name() + " too early: " + all);
    }

    /// Checks the order within each order key: the last delivery of a message must come before the
    /// first delivery of the next message.
    private void checkOrder() {
        var last = new TreeMap<String, Receipt>();
        receipts.values().stream()
                .filter(all -> !all.getFirst().message.orderKey.isEmpty())
                .sorted(Comparator.comparing(all -> all.getFirst().handle.position()))
                .forEach(all -> {
                    var before = last.put(all.getFirst().message.orderKey, all.getLast());
                    Checks.require(
                            before == null || before.revision < all.getFirst().revision,
                            () -> "was delivered before " + before + " was over: " + all.getFirst());
                });
    }
}
