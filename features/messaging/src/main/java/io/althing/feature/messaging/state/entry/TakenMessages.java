package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.entry.StoredDelivery.Entry;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.StoredMessage;
import java.util.ArrayList;
import java.util.List;

/// Collects the messages of one delivery, up to the consumer's limits for count and size.
public final class TakenMessages {
    private final List<Entry> entries = new ArrayList<>();
    private final List<Delivery.Received> messages = new ArrayList<>();
    private final int countMax;
    private final int bytesMax;

    private long bytes;

    public TakenMessages(int countMax, int bytesMax) {
        this.countMax = countMax;
        this.bytesMax = bytesMax;
    }

    public long bytes() {
        return bytes;
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public int countLeft() {
        return countMax - entries.size();
    }

    /// Returns whether a message fits into the delivery. The first message fits even if it exceeds
    /// the size limit.
    public boolean fits(StoredMessage message) {
        return countLeft() > 0 && (isEmpty() || message.message().sizeBytes() <= bytesMax - bytes);
    }

    public void add(Entry entry, StoredMessage message) {
        entries.add(entry);
        messages.add(new Delivery.Received(message, entry.attempt()));
        bytes += message.message().sizeBytes();
    }

    public List<Entry> entries() {
        return entries;
    }

    public List<Delivery.Received> messages() {
        return messages;
    }
}
