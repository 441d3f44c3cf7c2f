package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.entry.MessagingTables.ScheduledKey;
import io.althing.feature.messaging.state.entry.MessagingTables.ScheduledMessage;
import io.althing.platform.state.Page;
import io.althing.platform.state.Row;
import io.althing.store.module.KeyspaceView;

/// Reads the delayed messages of one topic that wait for their time.
///
/// @param createRevision the revision that created the topic. The messages of an earlier topic with
///     the same name are left out, because they are never delivered
public record DelayedMessageReader(KeyspaceView keys, String topic, long createRevision) {
    public Page<ScheduledKey, ScheduledMessage> page(String token, int limit) {
        return MessagingTables.SCHEDULED
                .all()
                .afterToken(keys, token)
                .page(
                        keys,
                        limit,
                        row -> row.createRevision() >= createRevision
                                && row.value().topic().equals(topic));
    }

    /// Returns the date at which a message is delivered.
    public long dueDateOf(Row<ScheduledKey, ScheduledMessage> row) {
        long dueMillis = row.key().dueMillis();
        return Math.max(
                row.value().notBeforeMillis(),
                dueMillis < 0 ? keys.time().dateOf(dueMillis - ScheduledKey.DELAYS) : dueMillis);
    }
}
