package io.althing.feature.messaging.state.entry;

import static io.althing.feature.messaging.state.entry.MessagingTables.FAILURES;
import static io.althing.feature.messaging.state.entry.MessagingTables.REPLAYS;

import io.althing.feature.messaging.state.entry.MessagingTables.Generation;
import io.althing.feature.messaging.state.entry.MessagingTables.MessageKey;
import io.althing.feature.messaging.state.entry.MessagingTables.ReplayKey;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Position;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.Workspace;
import org.jspecify.annotations.Nullable;

/// Knows which dead letters are on their way to one subscription, and which original message each
/// dead letter stands for. With that, a group never has a message twice at the same time. Below
/// feature level 3, it reads and writes nothing.
///
/// All offsets are those of the group's dead-letter topic.
public record Replays(Workspace keys, Generation generation) {
    public boolean isTracked() {
        return keys.featureLevel() >= FeatureLevel.THIRD;
    }

    /// Returns whether a replayed dead letter is delivered, or waits to be delivered.
    public boolean isUnderWay(long offset) {
        return isTracked() && REPLAYS.contains(keys, new ReplayKey(generation, offset));
    }

    public void started(long offset) {
        if (isTracked()) {
            REPLAYS.add(keys, new ReplayKey(generation, offset));
        }
    }

    public void ended(long offset) {
        if (isTracked()) {
            REPLAYS.delete(keys, new ReplayKey(generation, offset));
        }
    }

    /// Returns an offset that is not below `from`, and is above those of all replays under way.
    public long unusedOffset(long from) {
        long offset = from;
        while (isTracked()
                && !REPLAYS.where(generation).from(generation, offset).isEmpty(keys)) {
            offset = 2 * offset + 1;
        }
        return offset;
    }

    /// Returns whether it is worth calling [#deadLetterOf].
    public boolean mayHaveDeadLetters() {
        return isTracked()
                && !FAILURES.where(ConsumerGroup.deadLetters(generation.group()))
                        .isEmpty(keys);
    }

    /// Returns the offset of a message's dead letter; null if it has none.
    public @Nullable Long deadLetterOf(Position position) {
        var original = FailedMessage.Key.of(generation.topic(), generation.group(), position);
        return counterpart(original) instanceof MessageKey letter && position.equals(originalOf(letter.offset()))
                ? letter.offset()
                : null;
    }

    /// Returns the position of the message that a dead letter was copied from; null if the topic no
    /// longer has that message, or if it is not known.
    public @Nullable Position originalOf(long offset) {
        var letter = FailedMessage.Key.ofDeadLetter(generation.group(), offset);
        if (!isTracked()
                || !(counterpart(letter) instanceof MessageKey at)
                || !at.topic().equals(generation.topic())) {
            return null;
        }
        // Either topic may have been created again, with other messages at the same offsets.
        var original = new FailedMessage.Key(at.topic(), at.queue(), at.offset(), generation.group());
        return letter.message().equals(counterpart(original)) ? new Position(at.queue(), at.offset()) : null;
    }

    private @Nullable MessageKey counterpart(FailedMessage.Key key) {
        return FAILURES.get(keys, key) instanceof FailedMessage failed ? failed.counterpart() : null;
    }
}
