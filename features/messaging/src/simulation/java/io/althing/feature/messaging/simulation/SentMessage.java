package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Position;
import io.althing.simulation.check.Checks;
import io.althing.store.data.Bytes;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A message as its producer knows it.
final class SentMessage {
    enum Fate {
        /// The producer has not learned the outcome, or has not decided.
        OPEN,
        SENT,
        /// It was rolled back or cancelled, and must not be delivered.
        NEVER
    }

    /// Unique in the run; the body of the message.
    final String text;

    final int producer;
    final String orderKey;
    final String tag;

    /// 0 for at once.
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

    /// Whether messages of the same producer and order key keep the order in which it sent them.
    boolean isInOrder() {
        return !orderKey.isEmpty() && deliverAtMillis == 0 && !isPrepared;
    }

    @Nullable
    Position position() {
        return position;
    }

    /// @throws AssertionError if it is at another place too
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
