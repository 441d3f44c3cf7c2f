package io.althing.protocol.rocketmq.wire;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Resource;
import com.google.protobuf.Message;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.MessagingNames;
import java.util.List;

/// The names of topics and groups here. Those in a namespace begin with it and a percent sign.
public final class ResourceNames {
    private static final String DEAD_LETTERS = "%DLQ%";

    private ResourceNames() {}

    /// @throws StatusException if it cannot be the name of a topic
    public static String topic(Resource topic) {
        String name = topic.getName();
        return name.startsWith(DEAD_LETTERS)
                ? ConsumerGroup.deadLetters(
                        inNamespace(topic, name.substring(DEAD_LETTERS.length()), Code.ILLEGAL_TOPIC))
                : inNamespace(topic, name, Code.ILLEGAL_TOPIC);
    }

    /// @throws StatusException if it cannot be the name of a group
    public static String group(Resource group) {
        return inNamespace(group, group.getName(), Code.ILLEGAL_CONSUMER_GROUP);
    }

    /// Returns a request, or a part of one, whose topics and groups all have a namespace. The client for
    /// Node.js names it in the messages that it sends, but not when it receives them.
    ///
    /// @param namespace for those without one
    @SuppressWarnings("unchecked") // each case returns a value of the type that it got
    public static <T> T withNamespace(T value, String namespace) {
        return (T)
                switch (value) {
                    case Resource resource ->
                        resource.getResourceNamespace().isEmpty()
                                ? resource.toBuilder()
                                        .setResourceNamespace(namespace)
                                        .build()
                                : resource;
                    case Message message -> {
                        var builder = message.toBuilder();
                        message.getAllFields().forEach((field, each) -> {
                            if (!field.isMapField()) {
                                builder.setField(field, withNamespace(each, namespace));
                            }
                        });
                        yield builder.build();
                    }
                    case List<?> list ->
                        list.stream()
                                .map(each -> withNamespace(each, namespace))
                                .toList();
                    default -> value;
                };
    }

    private static String inNamespace(Resource resource, String name, Code error) {
        String namespace = resource.getResourceNamespace();
        try {
            return MessagingNames.check(
                    error == Code.ILLEGAL_TOPIC ? "topic" : "consumer group",
                    namespace.isEmpty() || name.isEmpty() ? name : namespace + "%" + name);
        } catch (IllegalArgumentException e) {
            throw new StatusException(error, String.valueOf(e.getMessage()));
        }
    }
}
