package io.althing.chaos.message;

import io.althing.chaos.load.ClientHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// What producers sent and consumers received between two pauses.
///
/// @param sent by number
/// @param receipts in the order in which consumers began to process them
/// @param orderedGroup the group that must get messages in the order of their keys
/// @param keys those that exist of messages with keys
record MessageHistory(
        Map<Long, PublishedMessage> sent,
        List<ProcessedMessage> receipts,
        Set<String> groups,
        String orderedGroup,
        Set<String> keys)
        implements ClientHistory {
    private record Position(int queue, long offset) {}

    /// Whether each group has processed all acknowledged messages.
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
            require(
                    receipt != null || !message.isAcknowledged(),
                    "the group " + group + " has not received an acknowledged message: " + message);
            require(
                    receipt == null || receipt.atMillis() >= message.notBeforeMillis(),
                    "a delayed message came too early: " + message + ", " + receipt);
            require(
                    !message.hasKey() || keys.contains(message.key()) == (receipt != null),
                    "a commit was done in part: " + message + ", " + receipt);
        }
    }

    /// A producer that repeats a request must not send its message twice.
    private void checkStoredOnce() {
        Map<Long, Position> positions = new HashMap<>();
        for (ProcessedMessage receipt : receipts) {
            require(sent.containsKey(receipt.number()), "received, but not sent: " + receipt);
            Position position = new Position(receipt.queue(), receipt.offset());
            Position before = positions.putIfAbsent(receipt.number(), position);
            require(before == null || before.equals(position), "stored twice: " + receipt + ", " + before);
        }
    }

    /// The next message of a key follows when the last one is acknowledged, so none is processed for the
    /// first time before an earlier one was.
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
            require(
                    before == null || before.offset() < receipt.offset(),
                    "not in the order of its key: " + receipt + " after " + before);
        }
    }

    private static void require(boolean isTrue, String what) {
        if (!isTrue) {
            throw new AssertionError(what);
        }
    }

    @Override
    public Stream<String> lines() {
        return Stream.concat(
                sent.values().stream().map(PublishedMessage::toString),
                receipts.stream().map(ProcessedMessage::toString));
    }
}
