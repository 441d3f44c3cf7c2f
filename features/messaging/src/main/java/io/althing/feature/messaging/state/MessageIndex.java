package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.FAILURES;
import static io.althing.feature.messaging.state.entry.MessagingTables.ID_HASHES;
import static io.althing.feature.messaging.state.entry.MessagingTables.KEY_HASHES;

import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingTables.BatchKey;
import io.althing.feature.messaging.state.entry.MessagingTables.IdHashes;
import io.althing.feature.messaging.state.entry.MessagingTables.KeyHashes;
import io.althing.feature.messaging.state.entry.MessagingTables.MessageKey;
import io.althing.feature.messaging.state.model.Message;
import io.althing.platform.state.Slice;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.nio.ByteBuffer;
import java.util.List;

/// Maintains the rows with which [MessageSearch] finds messages by key and by id.
///
/// Each key gets an entry in a sorted index. Ids do not, because RocketMQ's clients give every
/// message an id, and a row for each would slow down all their messages. Instead, the hashes of ids
/// collect in the row of the queue, which each append rewrites anyway. They become a row of their
/// own when they fill a block.
record MessageIndex(Workspace keys) {
    private static final int BLOCK_MESSAGES = 64;

    /// The number of rows after which one call of [#delete] stops.
    private static final int DELETED_MAX = 1_000;

    /// Returns the FNV-1a hash of a text. The result is stored, so this function must never change.
    static long hash(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }

    static int hashOfId(String id) {
        long hash = hash(id);
        return (int) (hash ^ hash >>> Integer.SIZE);
    }

    /// Indexes the messages of a new batch, and returns the next value of [QueueEnd#idHashes].
    Bytes add(BatchKey batch, List<Message> messages, Bytes idHashes) {
        boolean hasIds = !idHashes.isEmpty();
        long offset = batch.firstOffset();
        for (Message message : messages) {
            hasIds |= !message.id().isEmpty();
            if (!message.keys().isEmpty()) {
                addKeys(new MessageKey(batch.topic(), batch.queue(), offset), batch.millis(), message.keys());
            }
            offset++;
        }
        if (!hasIds) {
            return idHashes;
        }
        var hashes = ByteBuffer.allocate(idHashes.length() + Integer.BYTES * messages.size())
                .put(idHashes.array());
        messages.forEach(message -> hashes.putInt(hashOfId(message.id())));
        if (hashes.capacity() < Integer.BYTES * BLOCK_MESSAGES) {
            return Bytes.wrap(hashes.array());
        }
        ID_HASHES.put(
                keys,
                new MessageKey(batch.topic(), batch.queue(), batch.lastOffset()),
                new IdHashes(Bytes.wrap(hashes.array())));
        return Bytes.EMPTY;
    }

    private void addKeys(MessageKey message, long millis, List<String> texts) {
        var hashes = texts.stream()
                .filter(text -> !text.isEmpty())
                .map(MessageIndex::hash)
                .distinct()
                .toList();
        if (!hashes.isEmpty()) {
            KEY_HASHES.put(keys, message, new KeyHashes(millis, hashes));
        }
    }

    /// Deletes the rows of the messages before an offset. If there are too many rows, the retention
    /// task of the queue continues in a later log entry.
    ///
    /// @return the number of rows deleted
    int deleteBefore(String topic, int queue, long offset) {
        int deleted = delete(
                KEY_HASHES.where(topic, queue).before(topic, queue, offset),
                ID_HASHES.where(topic, queue).before(topic, queue, offset),
                FAILURES.where(topic, queue).before(topic, queue, offset));
        if (deleted >= DELETED_MAX) {
            new DueTask.DeleteOld(topic, queue).runAt(0, keys);
        }
        return deleted;
    }

    /// Deletes a bounded number of the rows of a topic, and returns whether none is left.
    boolean purge(String topic) {
        return delete(KEY_HASHES.where(topic), ID_HASHES.where(topic), FAILURES.where(topic)) < DELETED_MAX;
    }

    private int delete(Slice<MessageKey, KeyHashes> ofKeys, Slice<MessageKey, IdHashes> ofIds, Slice<?, ?> failures) {
        int deleted = keys.featureLevel() < FeatureLevel.SECOND ? 0 : failures.delete(keys, DELETED_MAX);
        for (var row = ofKeys.first(keys); row != null && deleted < DELETED_MAX; row = ofKeys.first(keys)) {
            deleted += 1 + row.value().hashes().size();
            KEY_HASHES.delete(keys, row.key());
        }
        return deleted >= DELETED_MAX ? deleted : deleted + ofIds.delete(keys, DELETED_MAX - deleted);
    }
}
