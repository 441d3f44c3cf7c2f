package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Position;
import io.althing.simulation.check.Checks;
import io.althing.store.data.Bytes;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A message that was sent, with what its producer knows about the outcome.
final class SentMessage {
    enum Fate {
        /// The producer has not learned the outcome, or has not decided.
        OPEN,
        SENT,
        /// It was rolled back or cancelled, and must not be delivered.
        NEVER
    }

    /// The body of the message, which is unique in the run.
    final String text;

    final int producer;
    final String orderKey;
    final String tag;

    /// The delivery time of a delayed message; 0 for immediate delivery.
    final long deliverAtMillis;

    final boolean isPrepared;
    Fate fate = Fate.OPEN;
    private @Nullable Position position;

    SentMessage(String text, int producer, String orderKey, String tag, long deliverAtMillis, boolean isPrepared) {
        this.text = text;
        this.producer = producer;
        this.orderKey = orderKey;
        this.tag = tag;
        this.deliverAtMillis = deliverAtMillis;
        this.isPrepared = isPrepared;
    }

    Message message() {
        return new Message("", orderKey, tag, List.of(), Collections.emptySortedMap(), Bytes.utf8(text), 0);
    }

    /// Returns whether this message must keep its order among the messages with the same producer
    /// and order key.
    boolean isInOrder() {
        return !orderKey.isEmpty() && deliverAtMillis == 0 && !isPrepared;
    }

    @Nullable
    Position position() {
        return position;
    }

    /// Records the position at which the message was found.
    ///
    /// @throws AssertionError if it was already found at another position
    void isAt(Position found) {
        Checks.require(
                position == null || position.equals(found),
                () -> "is twice in the topic, also at " + found + ": " + this);
        position = found;
    }

    @Override
    public String toString() {
        return text + " of producer " + producer + (isPrepared ? ", prepared" : "")
                + (deliverAtMillis == 0 ? "" : ", for later") + " (" + fate + ", " + position + ")";
    }
}
