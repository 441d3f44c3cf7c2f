package io.althing.protocol.rocketmq.remoting;

import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.MessagingNames;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The names that classic clients see.
public final class ClassicNames {
    public static final String CLUSTER = "DefaultCluster";

    /// All members are this one broker, so a queue is the same at each of them.
    public static final String BROKER = "althing";

    /// A producer asks for the route of this topic if its own has none.
    public static final String TEMPLATE_TOPIC = "TBW102";

    private static final String DEAD_LETTERS = "%DLQ%";

    private ClassicNames() {}

    /// Returns the name here of the topic that a client names.
    ///
    /// @throws IllegalArgumentException if no topic can have it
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

    /// Returns the name under which clients know a topic.
    public static String ofTopic(String topic) {
        return ConsumerGroup.isDeadLetters(topic)
                ? DEAD_LETTERS
                        + topic.substring(
                                0,
                                topic.length() - ConsumerGroup.deadLetters("").length())
                : topic;
    }

    /// Returns the group whose retries a topic has; null for other topics.
    public static @Nullable String groupOfRetries(String topic) {
        String prefix = ConsumerGroup.retries("");
        return topic.startsWith(prefix) ? topic.substring(prefix.length()) : null;
    }

    /// Returns a queue for JSON.
    public static Map<String, Object> queue(String topic, int queue) {
        return new TreeMap<>(Map.of("brokerName", BROKER, "queueId", queue, "topic", ofTopic(topic)));
    }
}
