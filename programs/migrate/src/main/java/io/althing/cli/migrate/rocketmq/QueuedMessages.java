package io.althing.cli.migrate.rocketmq;

import io.althing.cli.migrate.engine.Part;
import io.althing.cli.migrate.engine.Part.Match;
import io.althing.cli.migrate.rocketmq.TopicCopy.QueueCopy;
import io.althing.client.Althing;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The part of the migration for ordinary messages. It has the messages that some group has not
/// consumed yet, and all messages of topics that have no group.
record QueuedMessages(Althing althing, List<TopicCopy> topics) {
    /// One message to copy.
    ///
    /// @param offset the offset that the message gets in the cluster
    record Queued(QueueCopy queue, long offset, NewMessage message) {}

    Part<Queued> part() {
        return new Part<>(
                "messages",
                this::read,
                0,
                item -> item.queue().topic() + "/" + item.queue().number() + "/" + item.offset(),
                this::compare,
                this::write,
                500,
                item -> TopicCopy.sizeOf(item.message()),
                _ -> {});
    }

    private void read(Part.Writer<Queued> receiver) throws IOException {
        for (TopicCopy topic : topics) {
            for (QueueCopy queue : topic.queues()) {
                queue.source().queue().readFrom(queue.start(), message -> {
                    var copy = message.convert().property(TopicCopy.SOURCE_OFFSET, Long.toString(message.offset()));
                    receiver.write(new Queued(queue, message.offset() - queue.shift(), copy));
                });
            }
        }
    }

    /// Splits a batch by its queues.
    private static Collection<List<Queued>> byQueue(List<Queued> batch) {
        return batch.stream()
                .collect(Collectors.groupingBy(Queued::queue, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    private List<Match> compare(List<Queued> batch) {
        var matches = new ArrayList<Match>();
        for (List<Queued> items : byQueue(batch)) {
            QueueCopy queue = items.getFirst().queue();
            var state = RocketMqMigration.find(althing.messagingAdmin().topic(queue.topic()));
            long end = state == null ? 0 : state.queues().get(queue.number()).nextOffset();
            var found = new HashMap<Long, ReceivedMessage>();
            for (Queued item : items) {
                if (item.offset() >= 0 && item.offset() < end && !found.containsKey(item.offset())) {
                    althing.topic(queue.topic())
                            .fetch(queue.number(), item.offset(), items.size(), 0, Duration.ZERO)
                            .await()
                            .forEach(each -> found.put(each.offset(), each));
                }
                matches.add(Match.of(item.offset() < end, isEqual(item.message(), found.get(item.offset()))));
            }
        }
        return matches;
    }

    private static boolean isEqual(NewMessage source, @Nullable ReceivedMessage copy) {
        return copy != null
                && Arrays.equals(source.body(), copy.body())
                && List.of(source.id(), source.tag(), source.keys(), source.properties())
                        .equals(List.of(copy.id(), copy.tag(), copy.keys(), copy.properties()));
    }

    private void write(List<Queued> batch) throws IOException {
        for (List<Queued> items : byQueue(batch)) {
            QueueCopy queue = items.getFirst().queue();
            long end = althing.messagingAdmin()
                    .topic(queue.topic())
                    .await()
                    .queues()
                    .get(queue.number())
                    .nextOffset();
            if (end != items.getFirst().offset()) {
                throw new IOException("the queue " + queue.number() + " of " + queue.topic()
                        + " has other messages in the cluster, and they cannot be replaced:"
                        + " delete the topic there, or leave it out with --skip");
            }
            althing.topic(queue.topic())
                    .publishTo(
                            queue.number(), items.stream().map(Queued::message).toList())
                    .await();
        }
    }
}
