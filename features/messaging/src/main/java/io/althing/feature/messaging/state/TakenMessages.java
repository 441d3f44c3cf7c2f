package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.entry.StoredDelivery.Entry;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.StoredMessage;
import java.util.ArrayList;
import java.util.List;

/// Collects the messages of one delivery, up to the consumer's limits for count and size.
final class TakenMessages {
    private final List<Entry> entries = new ArrayList<>();
    private final List<Delivery.Received> messages = new ArrayList<>();
    private final int countMax;
    private final int bytesMax;

    private long bytes;

    TakenMessages(int countMax, int bytesMax) {

        this.countMax = countMax;
        this.bytesMax = bytesMax;
    }

    long bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    int countLeft() {
        return countMax - entries.size();
    }

    /// Returns whether a message fits into the delivery. The first message fits even if it exceeds
    /// the size limit.
    boolean fits(StoredMessage message) {
        return countLeft() > 0 && (isEmpty() || message.message().sizeBytes() <= bytesMax - bytes);
    }

    void add(Entry entry, StoredMessage message) {
        entries.add(entry);
        messages.add(new Delivery.Received(message, entry.attempt()));
        bytes += message.message().sizeBytes();
    }

    List<Entry> entries() {
        return entries;
    }

    List<Delivery.Received> messages() {
        return messages;
    }
}
