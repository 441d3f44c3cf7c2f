package io.althing.cli.migrate.rocketmq;

import io.althing.cli.migrate.rocketmq.SourceCatalog.ReadQueue;
import io.althing.client.Althing;
import io.althing.client.messaging.MessagingAdmin;
import io.althing.client.messaging.MessagingAdmin.TopicState;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.TopicSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The plan for copying the messages of one topic. Each queue of each broker becomes one queue in
/// the cluster, so the order of its messages is kept. Each copy has its old offset in a property,
/// from which a second run knows where to continue.
///
/// @param queues the plan for each queue, in the order of the brokers
record TopicCopy(TopicSettings settings, List<QueueCopy> queues) {
    static final String SOURCE_OFFSET = "rocketmq.source-offset";

    private static final int QUEUES_MAX = 64;

    /// The plan for copying one queue.
    ///
    /// @param number the number of the queue in the cluster
    /// @param start the first offset in the source that is copied
    /// @param shift a message's offset in the source minus its offset in the cluster
    record QueueCopy(String topic, int number, ReadQueue source, long start, long shift) {}

    /// Plans the copy of a topic. It reads and validates all messages that will be copied.
    ///
    /// @param existing the topic in the cluster; null if it does not exist yet
    static TopicCopy plan(
            String name, List<ReadQueue> sources, boolean isOrdered, @Nullable TopicState existing, Althing althing)
            throws IOException {
        if (sources.size() > QUEUES_MAX) {
            throw new IOException("the topic " + name + " has " + sources.size() + " queues at all brokers, and a topic"
                    + " can have " + QUEUES_MAX + ": leave it out with --skip");
        }
        if (existing != null && existing.queues().size() < sources.size()) {
            throw new IOException("the topic " + name + " has " + sources.size() + " queues in RocketMQ, and only "
                    + existing.queues().size() + " in the cluster: delete it there, or leave it out with --skip");
        }
        var queues = new ArrayList<QueueCopy>();
        long largestBytes = 0;
        for (ReadQueue source : sources) {
            int number = queues.size();
            var copy = plan(
                    name,
                    number,
                    source,
                    existing == null ? null : existing.queues().get(number),
                    althing);
            var bytes = new AtomicLong();
            source.queue().readFrom(copy.start(), message -> bytes.addAndGet(sizeOf(message.convert())));
            largestBytes = Math.max(largestBytes, bytes.get());
            queues.add(copy);
        }
        var settings = TopicSettings.of(name)
                .queues(sources.size())
                .type(isOrdered ? TopicSettings.Type.ORDERED : TopicSettings.Type.ANY);
        // The retention size is divided evenly among the queues. Make each share twice the largest queue, so that
        // new messages fit too.
        long retentionBytes = Math.max(settings.retentionBytes(), 2 * largestBytes * sources.size());
        return new TopicCopy(settings.retentionBytes(retentionBytes), queues);
    }

    static long sizeOf(NewMessage message) {
        return 256L
                + message.body().length
                + message.keys().toString().length()
                + message.properties().toString().length();
    }

    private static QueueCopy plan(
            String topic, int number, ReadQueue source, MessagingAdmin.@Nullable QueueState target, Althing althing)
            throws IOException {
        SourceBroker.Ends ends = source.queue().ends();
        long start = source.offsets().values().stream().min(Long::compare).orElse(ends.first());
        long end = target == null ? 0 : target.nextOffset();
        var oldest = end == 0
                ? List.<ReceivedMessage>of()
                : althing.topic(topic).fetch(number, 0, 1, 0, Duration.ZERO).await();
        if (oldest.isEmpty()) {
            return new QueueCopy(topic, number, source, start, start - end);
        }
        String copied = oldest.getFirst().properties().getOrDefault(SOURCE_OFFSET, "");
        if (!copied.matches("\\d{1,18}")) {
            if (start < ends.next()) {
                throw new IOException(
                        "the topic " + topic + " has other messages in the cluster, which would come before"
                                + " the older ones of RocketMQ: delete it there, or leave it out with --skip");
            }
            return new QueueCopy(topic, number, source, start, start);
        }
        long shift = Long.parseLong(copied) - oldest.getFirst().offset();
        // Continue right after the last copied message, so that there is no gap even if groups have consumed more
        // in RocketMQ since the last run.
        return new QueueCopy(topic, number, source, source.queue().within(Math.min(start, end + shift)), shift);
    }
}
