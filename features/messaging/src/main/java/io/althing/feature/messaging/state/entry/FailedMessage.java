package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.entry.MessagingTables.MessageKey;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.DeliveryFailure;
import io.althing.feature.messaging.state.model.Position;
import org.jspecify.annotations.Nullable;

/// Records that a message has failed in a group. The original message and its dead letter each have
/// such a row, because either of them can be deleted first.
///
/// @param counterpart an original's dead letter, or the original of a dead letter; null if
///     there is none, or if it is not known
public record FailedMessage(
        State state, DeliveryFailure failure, @Nullable MessageKey counterpart) {
    public enum State {
        REJECTED,
        SENT_BACK,
        DEAD_LETTER,
        DISCARDED
    }

    /// @param group the group in which the original has failed; empty in the row of a dead letter
    public record Key(String topic, int queue, long offset, String group) {
        /// Returns the key for a message that a group receives, which may be a replayed dead letter.
        public static Key of(String topic, String group, Position position) {
            return position.queue() == Position.DEAD_LETTERS
                    ? ofDeadLetter(group, position.offset())
                    : new Key(topic, position.queue(), position.offset(), group);
        }

        public static Key ofDeadLetter(String group, long offset) {
            return new Key(ConsumerGroup.deadLetters(group), 0, offset, "");
        }

        public MessageKey message() {
            return new MessageKey(topic, queue, offset);
        }
    }
}
