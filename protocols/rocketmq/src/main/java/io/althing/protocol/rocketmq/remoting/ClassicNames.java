package io.althing.protocol.rocketmq.remoting;

import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.MessagingNames;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Defines the cluster and broker names that classic clients see, and converts topic names between
/// their form and the internal form.
public final class ClassicNames {
    public static final String CLUSTER = "DefaultCluster";

    /// The broker name that all members share, so that a queue has the same identity at every
    /// member.
    public static final String BROKER = "althing";

    /// The template topic. A producer asks for its route if the producer's own topic has no route.
    public static final String TEMPLATE_TOPIC = "TBW102";

    private static final String DEAD_LETTERS = "%DLQ%";

    private ClassicNames() {}

    /// Converts a client's topic name to the internal name. Only the names of dead-letter topics
    /// differ.
    ///
    /// @throws IllegalArgumentException if the name is not a valid topic name
    public static String topic(String name) {
        return MessagingNames.check(
                "topic",
                name.startsWith(DEAD_LETTERS)
                        ? ConsumerGroup.deadLetters(name.substring(DEAD_LETTERS.length()))
                        : name);
    }

    public static String topic(RemotingFrame request) {
        return topic(request.text("topic"));
    }

    /// Converts an internal topic name to the name that clients use.
    public static String ofTopic(String topic) {
        return ConsumerGroup.isDeadLetters(topic) ? DEAD_LETTERS + ConsumerGroup.ofDeadLetters(topic) : topic;
    }

    /// Returns the group that a retry topic belongs to, or null if the topic is not a retry topic.
    public static @Nullable String groupOfRetries(String topic) {
        String prefix = ConsumerGroup.retries("");
        return topic.startsWith(prefix) ? topic.substring(prefix.length()) : null;
    }

    /// Returns the fields that identify a queue in RocketMQ's JSON.
    public static Map<String, Object> queue(String topic, int queue) {
        return new TreeMap<>(Map.of("brokerName", BROKER, "queueId", queue, "topic", ofTopic(topic)));
    }
}
