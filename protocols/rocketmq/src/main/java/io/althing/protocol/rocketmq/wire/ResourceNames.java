package io.althing.protocol.rocketmq.wire;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Resource;
import com.google.protobuf.Message;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.MessagingNames;
import java.util.List;

/// Converts the topic and group names of gRPC clients to internal names. A name in a namespace
/// becomes `namespace%name`.
public final class ResourceNames {
    private static final String DEAD_LETTERS = "%DLQ%";

    private ResourceNames() {}

    /// Returns the internal name of a topic.
    ///
    /// @throws StatusException if the name is not a valid topic name
    public static String topic(Resource topic) {
        String name = topic.getName();
        return name.startsWith(DEAD_LETTERS)
                ? ConsumerGroup.deadLetters(
                        inNamespace(topic, name.substring(DEAD_LETTERS.length()), Code.ILLEGAL_TOPIC))
                : inNamespace(topic, name, Code.ILLEGAL_TOPIC);
    }

    /// Returns the internal name of a consumer group.
    ///
    /// @throws StatusException if the name is not a valid group name
    public static String group(Resource group) {
        return inNamespace(group, group.getName(), Code.ILLEGAL_CONSUMER_GROUP);
    }

    /// Returns a copy of a request, or of a part of it, in which every topic and group has a
    /// namespace. This is needed because the Node.js client sets the namespace when it sends
    /// messages, but not when it receives them.
    ///
    /// @param namespace the namespace for topics and groups that have none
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
