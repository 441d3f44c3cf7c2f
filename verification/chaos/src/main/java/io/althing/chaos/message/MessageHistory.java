package io.althing.chaos.message;

import io.althing.chaos.load.ClientHistory;
import io.althing.simulation.check.Checks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The messages that producers sent and consumers received between two pauses.
///
/// @param sent the sent messages, by their number
/// @param receipts the deliveries, in the order in which consumers began to process them
/// @param orderedGroup the group that must receive the messages of each order key in order
/// @param keys the existing keys among those that were committed together with a message
record MessageHistory(
        Map<Long, PublishedMessage> sent,
        List<ProcessedMessage> receipts,
        Set<String> groups,
        String orderedGroup,
        Set<String> keys)
        implements ClientHistory {
    private record Position(int queue, long offset) {}

    /// Returns whether every group has processed all messages whose publication was acknowledged.
    boolean isComplete() {
        return groups.stream().allMatch(group -> {
            Set<Long> processed = processed(group).keySet();
            return sent.values().stream().allMatch(each -> !each.isAcknowledged() || processed.contains(each.number()));
        });
    }

    private Map<Long, ProcessedMessage> processed(String group) {
        Map<Long, ProcessedMessage> processed = new HashMap<>();
        for (ProcessedMessage receipt : receipts) {
            if (receipt.group().equals(group) && !receipt.isRejected()) {
                processed.putIfAbsent(receipt.number(), receipt);
            }
        }
        return processed;
    }

    @Override
    public CheckCounts check() {
        groups.forEach(this::checkNothingIsLost);
        checkStoredOnce();
        checkOrder();
        return new CheckCounts((long) groups.size() * sent.size() + receipts.size(), 0);
    }

    private void checkNothingIsLost(String group) {
        Map<Long, ProcessedMessage> processed = processed(group);
        for (PublishedMessage message : sent.values()) {
            ProcessedMessage receipt = processed.get(message.number());
            Checks.require(
                    receipt != null || !message.isAcknowledged(),
                    () -> "the group " + group + " has not received an acknowledged message: " + message);
            Checks.require(
                    receipt == null || receipt.atMillis() >= message.notBeforeMillis(),
                    () -> "a delayed message came too early: " + message + ", " + receipt);
            Checks.require(
                    !message.hasKey() || keys.contains(message.key()) == (receipt != null),
                    () -> "a commit was done in part: " + message + ", " + receipt);
        }
    }

    /// Checks that each received message was sent, and is stored at only one position, even if the
    /// producer retried its request.
    private void checkStoredOnce() {
        Map<Long, Position> positions = new HashMap<>();
        for (ProcessedMessage receipt : receipts) {
            Checks.require(sent.containsKey(receipt.number()), () -> "received, but not sent: " + receipt);
            Position position = new Position(receipt.queue(), receipt.offset());
            Position before = positions.putIfAbsent(receipt.number(), position);
            Checks.require(before == null || before.equals(position), () -> "stored twice: " + receipt + ", " + before);
        }
    }

    /// Checks that the ordered group first received the messages of each order key in the order of
    /// their offsets. A message may be delivered only after the previous one of its key was
    /// acknowledged.
    private void checkOrder() {
        Map<String, ProcessedMessage> last = new HashMap<>();
        Map<Long, ProcessedMessage> first = new HashMap<>();
        for (ProcessedMessage receipt : receipts) {
            PublishedMessage message = sent.get(receipt.number());
            if (message == null
                    || message.orderKey().isEmpty()
                    || !receipt.group().equals(orderedGroup)
                    || first.putIfAbsent(receipt.number(), receipt) != null) {
                continue;
            }
            ProcessedMessage before = last.put(message.orderKey(), receipt);
            Checks.require(
                    before == null || before.offset() < receipt.offset(),
                    () -> "not in the order of its key: " + receipt + " after " + before);
        }
    }

    @Override
    public Stream<String> lines() {
        return Stream.concat(
                sent.values().stream().map(PublishedMessage::toString),
                receipts.stream().map(ProcessedMessage::toString));
    }
}
