package io.althing.cli.migrate.rocketmq;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.engine.Part;
import io.althing.cli.migrate.engine.Part.Match;
import io.althing.cli.migrate.rocketmq.SourceCatalog.ReadQueue;
import io.althing.client.Althing;
import io.althing.client.messaging.NewMessage;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The part of the migration for delayed messages and retries that are not due yet. The cluster
/// cannot list such messages, so each one is written together with a marker key, by which a second
/// run recognises it.
final class DelayedMessages {
    private static final String KEYS = "rocketmq-migration/";
    private static final String BY_LEVEL = "SCHEDULE_TOPIC_XXXX";
    private static final int BODY_BYTES_MAX = 1_000_000;

    /// The delay of each level in seconds, according to RocketMQ's default `messageDelayLevel`.
    private static final List<Integer> LEVEL_SECONDS =
            List.of(1, 5, 10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1_200, 1_800, 3_600, 7_200);

    /// A reference to one delayed message. It does not hold the message itself, because there can
    /// be millions.
    ///
    /// @param targetQueue the number of the topic's queue in the cluster
    record Delayed(String key, String topic, int targetQueue, Instant due, SourceQueue queue, long offset) {}

    /// How far a broker has got in delivering its delayed messages to their topics.
    ///
    /// @param offsets the offset of the next message to deliver, by delay level
    record Delivered(SourceBroker broker, ObjectNode offsets, long timersDoneMillis) {
        static Delivered of(SourceBroker broker) throws IOException {
            return new Delivered(
                    broker, broker.settings(SourceBroker.Settings.DELAY_OFFSETS), broker.timersDoneMillis());
        }
    }

    private final Althing althing;
    private final Map<String, List<ReadQueue>> topics;
    private final Inventory inventory;
    private final Map<String, Delayed> all = new LinkedHashMap<>();

    /// Creates an empty part.
    ///
    /// @param topics the topics to copy, each with its queues in the order that they get in the
    ///     cluster
    DelayedMessages(Althing althing, Map<String, List<ReadQueue>> topics, Inventory inventory) {
        this.althing = althing;
        this.topics = topics;
        this.inventory = inventory;
    }

    void add(Delivered delivered) throws IOException {
        SourceBroker broker = delivered.broker();
        for (int level = 1; level <= LEVEL_SECONDS.size(); level++) {
            var queue = SourceQueue.of(broker, BY_LEVEL, level - 1);
            long start = queue.within(SourceCatalog.number(delivered.offsets(), Integer.toString(level), 0));
            long delayMillis = 1_000L * LEVEL_SECONDS.get(level - 1);
            queue.readFrom(start, message -> add(queue, message, message.storedMillis() + delayMillis));
        }
        var timers = SourceQueue.of(broker, SourceBroker.TIMERS, 0);
        timers.readFrom(timers.ends().first(), message -> {
            String due = message.property("TIMER_OUT_MS");
            String recalled = message.property("TIMER_DEL_UNIQKEY");
            if (!recalled.isEmpty()) {
                String id = recalled.substring(recalled.lastIndexOf('+') + 1);
                all.keySet().removeIf(key -> key.startsWith(KEYS + message.property("REAL_TOPIC") + "/" + id + "/"));
            } else if (due.matches("\\d{1,18}") && Long.parseLong(due) >= delivered.timersDoneMillis()) {
                add(timers, message, Long.parseLong(due));
            }
        });
    }

    /// Adds one delayed message. A broker stores a message with a distant due time several times;
    /// these copies get the same key and are added only once.
    private void add(SourceQueue queue, BrokerMessage message, long dueMillis) throws IOException {
        String topic = message.property("REAL_TOPIC");
        List<ReadQueue> targets = topics.get(topic);
        if (targets == null) {
            inventory.omit("delayed messages of topics that do not move", topic, "they stay in RocketMQ");
            return;
        }
        NewMessage copy = message.convert();
        if (copy.body().length > BODY_BYTES_MAX) {
            throw message.refusal("is delayed for " + topic + " and has more than " + BODY_BYTES_MAX + " bytes");
        }
        String id = copy.id().isEmpty() ? queue.number() + "-" + message.offset() : copy.id();
        String key = KEYS + topic + "/" + id + "/" + dueMillis;
        // Keep both messages if an application has sent the same message twice within a millisecond.
        boolean isSecond = queue.topic().equals(BY_LEVEL) && all.containsKey(key);
        String unique = isSecond ? key + "/" + message.offset() : key;
        int target = targetQueue(targets, queue.broker(), message.property("REAL_QID"));
        all.putIfAbsent(
                unique, new Delayed(unique, topic, target, Instant.ofEpochMilli(dueMillis), queue, message.offset()));
    }

    /// Returns the number of the cluster's queue that corresponds to a broker's queue. Returns 0 if
    /// the broker no longer has that queue.
    private static int targetQueue(List<ReadQueue> targets, SourceBroker broker, String number) {
        return IntStream.range(0, targets.size())
                .filter(i -> targets.get(i).queue().broker().equals(broker)
                        && Integer.toString(targets.get(i).queue().number()).equals(number))
                .findFirst()
                .orElse(0);
    }

    /// Returns the names of the topics for which there are delayed messages.
    Set<String> targetTopics() {
        return all.values().stream().map(Delayed::topic).collect(Collectors.toSet());
    }

    Part<Delayed> part() {
        return Part.of(
                "delayed messages",
                all.values(),
                (Delayed item) -> item.key().substring(KEYS.length()),
                this::compare,
                this::write);
    }

    private List<Match> compare(List<Delayed> batch) {
        var found = batch.stream().map(item -> althing.kv().get(item.key())).toList();
        return found.stream()
                .map(key -> Match.of(key.await().isPresent(), true))
                .toList();
    }

    private void write(List<Delayed> batch) throws IOException {
        for (Delayed item : batch) {
            althing.changes()
                    .putIfUnchanged(item.key(), new byte[0], 0)
                    .publishAt(
                            item.topic(),
                            item.targetQueue(),
                            item.due(),
                            item.queue().page(item.offset()).getFirst().convert())
                    .commit()
                    .await();
        }
    }
}
