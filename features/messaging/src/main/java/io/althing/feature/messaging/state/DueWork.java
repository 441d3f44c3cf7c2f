package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingKeys;
import io.althing.feature.messaging.state.entry.RecordCodec;
import io.althing.feature.messaging.state.model.Message;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;
import java.util.ArrayList;

/// What [MessagingOperation.RunDue] does: a bounded amount of what is due.
final class DueWork {
    private static final int TASKS_MAX = 100;

    /// After so many messages or deleted keys no other task begins.
    private static final int LOOKED_MAX = 1_000;

    private static final int MESSAGES_MAX = 500;
    private static final int BYTES_MAX = 1 << 20;

    private final Workspace keys;
    private final long nowMillis;
    private final MessagingWriter writer;
    private final MessagingReader reader;

    DueWork(Workspace keys, long nowMillis, MessagingWriter writer) {
        this.keys = keys;
        this.nowMillis = nowMillis;
        this.writer = writer;
        this.reader = new MessagingReader(keys);
    }

    void run() {
        int looked = 0;
        for (KeyValue timer : keys.rangeWithoutValues(MessagingKeys.until(MessagingKeys.TIMER, nowMillis), TASKS_MAX)) {
            if (looked >= LOOKED_MAX) {
                break;
            }
            keys.delete(timer.key());
            looked += run(MessagingKeys.task(timer.key()));
        }
        sendScheduled();
    }

    /// Returns how many messages or keys it has looked at.
    private int run(DueTask task) {
        switch (task.kind()) {
            case END_DELIVERY -> {
                return writer.expire(task.name(), task.second(), task.number());
            }
            case SERVE -> {
                if (!task.second().isEmpty()) {
                    return writer.serve(task.name(), task.second());
                }
                writer.serve(task.name());
            }
            case DELETE_OLD -> {
                var topic = reader.topic(task.name());
                if (topic != null) {
                    return new QueueWriter(keys, nowMillis).deleteOld(topic, (int) task.number());
                }
            }
            case DELETE_ALL -> {
                return new IncrementalDeleter(keys).delete(task);
            }
            case FORGET_PRODUCER -> {
                return new TopicWriter(keys).forgetProducer(task.name(), nowMillis);
            }
            case FORGET_PREPARED -> new PreparedWriter(keys, nowMillis).forget(task.name());
        }
        return 1;
    }

    /// Sends messages whose time has come, in its order.
    private void sendScheduled() {
        String topic = "";
        long knownRevision = Long.MAX_VALUE;
        var messages = new ArrayList<Message>();
        int bytes = 0;
        var due = MessagingKeys.until(MessagingKeys.SCHEDULED, nowMillis);
        for (KeyValue key : keys.rangeWithoutValues(due, MESSAGES_MAX)) {
            var pair = keys.get(key.key());
            if (pair == null || bytes > BYTES_MAX) {
                break;
            }
            var next = RecordCodec.scheduled(pair);
            keys.delete(pair.key());
            boolean isSameTopic = next.topic().equals(topic);
            // Without this, most of the time for a million messages would go to reading their topic.
            if (!isSameTopic || pair.createRevision() < knownRevision) {
                if (reader.topic(next.topic(), pair.createRevision()) == null) {
                    continue;
                }
                knownRevision = pair.createRevision();
            }
            if (!isSameTopic && !messages.isEmpty()) {
                writer.send(topic, messages);
                messages.clear();
            }
            topic = next.topic();
            messages.add(next.message());
            bytes += next.message().sizeBytes();
        }
        if (!messages.isEmpty()) {
            writer.send(topic, messages);
        }
    }
}
