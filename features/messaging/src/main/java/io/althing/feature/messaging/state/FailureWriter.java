package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.BATCHES;
import static io.althing.feature.messaging.state.entry.MessagingTables.FAILURES;
import static io.althing.feature.messaging.state.entry.MessagingTables.TOPICS;

import io.althing.feature.messaging.state.entry.FailedMessage;
import io.althing.feature.messaging.state.entry.FailedMessage.State;
import io.althing.feature.messaging.state.entry.MessagingTables.BatchKey;
import io.althing.feature.messaging.state.entry.MessagingTables.MessageKey;
import io.althing.feature.messaging.state.entry.MessagingTables.TopicEntry;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.DeliveryFailure;
import io.althing.feature.messaging.state.model.FailureReport;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Position;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.Workspace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Records why the messages of one group have failed, and adds and removes its dead letters. Below
/// feature level 2, it neither reads nor writes a [FailedMessage].
final class FailureWriter {
    private static final String NO_RESPONSE =
            "no response: the processing time has expired, or the consumer has disconnected";

    private final Workspace keys;
    private final MessagingReader reader;
    private final String group;
    private final boolean isRecording;

    FailureWriter(Workspace keys, String group) {
        this.keys = keys;
        this.reader = new MessagingReader(keys);
        this.group = group;
        this.isRecording = keys.featureLevel() >= FeatureLevel.SECOND;
    }

    /// Returns the failure to store. An attempt that ends without an error keeps the last error.
    ///
    /// @param report null if the consumer has not responded
    private DeliveryFailure failure(@Nullable FailedMessage earlier, @Nullable FailureReport report) {
        if (earlier != null
                && (report == null
                        || report.error().isEmpty()
                                && !earlier.failure().error().isEmpty())) {
            return earlier.failure();
        }
        return report == null
                ? new DeliveryFailure(NO_RESPONSE, "", keys.calendarMillis())
                : new DeliveryFailure(report.error(), report.consumer(), keys.calendarMillis());
    }

    /// Records a failure that creates no dead letter. A full store does without it, so that the
    /// consumer can go on.
    void failed(String topic, Position position, State state, FailureReport report) {
        var key = FailedMessage.Key.of(topic, group, position);
        if (isRecording && !keys.isGrowthLimited() && reader.hasMessage(key.message())) {
            var earlier = FAILURES.get(keys, key);
            FAILURES.put(
                    keys,
                    key,
                    new FailedMessage(state, failure(earlier, report), earlier == null ? null : earlier.counterpart()));
        }
    }

    /// Copies a message into the group's dead-letter topic.
    ///
    /// @param origin the position of the message in `topic`; null if it is not known
    /// @param report null if the consumer has not responded
    void addDeadLetter(String topic, @Nullable Position origin, Message message, @Nullable FailureReport report) {
        long offset = new QueueWriter(keys).addDeadLetter(group, message.asDeadLetter(topic));
        if (!isRecording) {
            return;
        }
        var original = origin == null ? null : new FailedMessage.Key(topic, origin.queue(), origin.offset(), group);
        var failure = failure(original == null ? null : FAILURES.get(keys, original), report);
        var copy = FailedMessage.Key.ofDeadLetter(group, offset);
        if (offset >= 0) {
            FAILURES.put(
                    keys,
                    copy,
                    new FailedMessage(State.DEAD_LETTER, failure, original == null ? null : original.message()));
        }
        if (original != null && reader.hasMessage(original.message())) {
            FAILURES.put(keys, original, new FailedMessage(State.DEAD_LETTER, failure, copy.message()));
        }
    }

    /// Returns whether the group's dead-letter topic is being deleted, so that [#addDeadLetter] would
    /// lose the message. Below feature level 3, this is not checked.
    boolean wouldDropDeadLetter() {
        return keys.featureLevel() >= FeatureLevel.THIRD
                && TOPICS.get(keys, ConsumerGroup.deadLetters(group)) instanceof TopicEntry entry
                && entry.isDeleted();
    }

    /// Returns whether any group has a failure in this topic. If not, acknowledgements need no
    /// lookup for each message.
    boolean hasFailures(String topic) {
        return isRecording && !FAILURES.where(topic).isEmpty(keys);
    }

    /// Deletes a dead letter, and returns whether it existed.
    ///
    /// @param next the new state of its original; null if the group has now processed the message
    boolean removeDeadLetter(long offset, @Nullable State next) {
        var copy = FailedMessage.Key.ofDeadLetter(group, offset);
        if (isRecording && FAILURES.get(keys, copy) instanceof FailedMessage row) {
            FAILURES.delete(keys, copy);
            if (row.counterpart() instanceof MessageKey at) {
                var original = new FailedMessage.Key(at.topic(), at.queue(), at.offset(), group);
                // The group may have read the original again, or its topic may have been created again.
                boolean isLinked = FAILURES.get(keys, original) instanceof FailedMessage found
                        && copy.message().equals(found.counterpart());
                if (isLinked && next != null) {
                    FAILURES.put(keys, original, new FailedMessage(next, row.failure(), null));
                } else if (isLinked) {
                    FAILURES.delete(keys, original);
                }
            }
        }
        return new QueueWriter(keys).deleteDeadLetter(group, offset);
    }

    /// Discards dead letters, and returns their number.
    int discard(MessagingOperation.DiscardDeadLetters discard) {
        String topic = reader.requireTopic(ConsumerGroup.deadLetters(group)).name();
        List<Long> offsets = discard.offsets().isEmpty()
                ? BATCHES
                        .where(topic, 0)
                        .before(topic, 0, discard.beforeOffset())
                        .keys(keys, MessagingOperation.SELECTED_MAX)
                        .stream()
                        .map(BatchKey::lastOffset)
                        .toList()
                : discard.offsets();
        int count = 0;
        for (long offset : offsets) {
            count += removeDeadLetter(offset, State.DISCARDED) ? 1 : 0;
        }
        return count;
    }
}
