package io.althing.compatibility.rocketmq;

import static io.althing.platform.differential.Differential.pick;

import io.althing.platform.differential.Boundaries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.remoting.protocol.subscription.ExponentialRetryPolicy;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;

/// A generated topic with its consumer groups and messages, for the tests of migrations.
///
/// @param isReadOnly whether the topic becomes read-only after the messages are sent
record BrokerContent(TopicConfig topic, boolean isReadOnly, List<Group> groups, List<Send> sends) {
    /// How a message is sent, and what happens to it before the migration.
    enum Kind {
        PLAIN,
        BATCH,
        COMMITTED,
        ROLLED_BACK,
        DELIVERED_BY_LEVEL,
        DELIVERED_BY_TIMER,
        RETRIED,
        DEAD,
        PENDING_BY_LEVEL,
        PENDING_BY_TIMER,
        PENDING_RETRY,
        RECALLED,
        DUE_TOMORROW
    }

    record Send(Kind kind, int queue, Message message) {}

    /// A consumer group.
    ///
    /// @param progress the consumed share of each queue, from 0 to 1; negative if the group has no
    ///     offset in that queue
    record Group(SubscriptionGroupConfig settings, List<Double> progress) {
        String name() {
            return settings.getGroupName();
        }
    }

    static BrokerContent generate(Random random) {
        var boundaries = new Boundaries(random);
        int queues = boundaries.sometimes(random.nextInt(1, 4), () -> 64);
        var topic = new TopicConfig(name(random, 127), queues, queues, 6);
        if (random.nextBoolean()) {
            String type = pick(random, "FIFO", "FIFO", "NORMAL", "DELAY", "TRANSACTION");
            topic.setAttributes(new HashMap<>(Map.of("+message.type", type)));
        }
        // A consumer may commit offsets in the first queues only.
        var groups = IntStream.range(0, pick(random, 0, 1, 1, 2, 3))
                .mapToObj(_ -> new Group(
                        settings(boundaries),
                        IntStream.range(0, Math.min(queues, 4))
                                .mapToObj(queue -> pick(random, queue == 0 ? 0.1 : -1.0, 0.0, 0.3, 0.5, 0.8, 1.0))
                                .toList()))
                .toList();
        List<Send> sends = new ArrayList<>();
        Kind[] kinds = random.nextInt(3) == 0 ? new Kind[] {Kind.BATCH, Kind.PENDING_RETRY} : Kind.values();
        for (int left = boundaries.sometimes(50, () -> random.nextInt(2)); left > 0; left--) {
            Kind kind = random.nextBoolean() ? Kind.PLAIN : pick(random, kinds);
            boolean needsGroup = kind == Kind.RETRIED || kind == Kind.DEAD || kind == Kind.PENDING_RETRY;
            sends.add(new Send(
                    needsGroup && groups.isEmpty() ? Kind.PLAIN : kind,
                    pick(random, 0, queues - 1, random.nextInt(queues)),
                    message(topic.getTopicName(), boundaries)));
        }
        return new BrokerContent(topic, random.nextInt(6) == 0, groups, sends);
    }

    /// Returns topics that RocketMQ accepts, and for which the command must stop before it writes.
    static List<BrokerContent> refused() {
        return List.of(
                refused("long-tag", 1, "TAGS", "x".repeat(129)),
                refused("line-break", 1, "TAGS", "a\nb"),
                refused("many-keys", 1, "KEYS", "k ".repeat(1_001)),
                refused("long-property", 1, "note", "x".repeat(16_385)),
                refused("many-queues", 65, "note", "x"));
    }

    private static BrokerContent refused(String topic, int queues, String property, String value) {
        Message message = ClassicClients.message(topic, "refused");
        MessageAccessor.putProperty(message, property, value);
        return new BrokerContent(
                new TopicConfig(topic, queues, queues, 6), false, List.of(), List.of(new Send(Kind.PLAIN, 0, message)));
    }

    private static String name(Random random, int lengthMax) {
        String name = pick(random, "a", "A_", "shop%", "a|b-") + random.nextInt(1_000_000_000);
        return random.nextInt(6) == 0 ? name + "x".repeat(lengthMax - name.length()) : name;
    }

    private static SubscriptionGroupConfig settings(Boundaries boundaries) {
        Random random = boundaries.random();
        var settings = new SubscriptionGroupConfig();
        settings.setGroupName(name(random, 120));
        settings.setRetryMaxTimes(pick(random, 0, 1, 16, 1_000, Integer.MAX_VALUE - 1));
        settings.setConsumeMessageOrderly(random.nextBoolean());
        settings.setConsumeEnable(boundaries.sometimes(true, () -> false));
        settings.setConsumeBroadcastEnable(boundaries.sometimes(true, () -> false));
        if (random.nextInt(6) == 0) {
            settings.getGroupRetryPolicy().setExponentialRetryPolicy(new ExponentialRetryPolicy());
        }
        return settings;
    }

    private static Message message(String topic, Boundaries boundaries) {
        Random random = boundaries.random();
        // The client compresses a body from 4 KiB on.
        byte[] body =
                new byte[boundaries.sometimes(random.nextInt(1, 50), () -> pick(random, 1, 4_095, 4_096, 200_000))];
        random.nextBytes(body);
        var message = new Message(topic, body);
        message.setFlag(boundaries.sometimes(0, boundaries::integer));
        // A line break in these properties stops the command. The test sends it to a topic of its own.
        for (String name : List.of("TAGS", "KEYS", "__SHARDINGKEY")) {
            if (random.nextBoolean()) {
                MessageAccessor.putProperty(message, name, boundaries.text(127).replace('\n', 'é'));
            }
        }
        for (int left = boundaries.sometimes(random.nextInt(3), () -> 100); left > 0; left--) {
            String name = left > 2 ? "p" + left : pick(random, boundaries.text(), "TIMER_NAME", "tags", "traceparent");
            MessageAccessor.putProperty(message, name, left > 2 ? boundaries.text() : boundaries.text(5_000));
        }
        return message;
    }

    String name() {
        return topic.getTopicName();
    }

    boolean isFifo() {
        return topic.getAttributes().containsValue("FIFO");
    }

    long count(Kind... kinds) {
        return sends.stream()
                .filter(send -> List.of(kinds).contains(send.kind()))
                .count();
    }

    /// Returns the number of messages for this topic that are not due at the time of the migration.
    long delayed() {
        return count(Kind.PENDING_BY_LEVEL, Kind.PENDING_BY_TIMER, Kind.DUE_TOMORROW);
    }

    /// Returns whether this is a FIFO topic with delayed messages, which the cluster does not have.
    boolean losesOrder() {
        return isFifo() && delayed() > 0;
    }

    /// Returns the number of settings that the migration does not copy, and must report.
    long lostSettings() {
        long lost = (isReadOnly ? 1 : 0) + (losesOrder() ? 1 : 0);
        for (Group group : groups) {
            lost += group.settings().isConsumeEnable() ? 0 : 1;
            lost += group.settings().isConsumeBroadcastEnable() ? 0 : 1;
            lost += group.settings().getGroupRetryPolicy().getExponentialRetryPolicy() == null ? 0 : 1;
        }
        return lost;
    }

    @Override
    public String toString() {
        return "%s with %d groups and %s"
                .formatted(topic, groups.size(), sends.stream().map(Send::kind).toList());
    }
}
