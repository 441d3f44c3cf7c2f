package io.althing.cli;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Map;
import java.util.Set;

/// Generates responses from the descriptors of their messages. A value depends only on the path of
/// its field. So fields have different values, and a new field changes no other value.
enum SampleResponses {
    /// All fields are set.
    FULL,
    /// Times are zero, bytes are not text, and flags and constants differ from those of `FULL`.
    OTHER,
    /// Optional messages and bytes are missing.
    BARE;

    /// These would make a client request further pages for ever.
    private static final Set<String> CONTINUATIONS = Set.of("next_page", "next_key", "more");

    private static final Set<String> REQUIRED =
            Set.of("namespace", "topic", "group", "retry", "summary", "spec", "forward", "header", "instance", "id");

    /// The fields for which clients accept only certain values, by the end of their paths.
    private static final Map<String, Object> RESTRICTED = Map.of(
            ".first_delay_millis", 500,
            ".max_delay_millis", 60_000,
            ".retention_millis", 7_200_000,
            ".topic.queues", 2,
            ".chunks", 1,
            ".limit", "watches",
            ".own.key", "stored-bytes",
            ".in_force.key", "connections",
            ".flags", -2,
            "ReplayDeadLettersResponse.next_offset", -1);

    Message of(Message type) {
        return fill(type.newBuilderForType(), type.getDescriptorForType().getName());
    }

    private Message fill(Message.Builder message, String parent) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (isSet(field)) {
                Object value = value(message, field, parent + "." + field.getName());
                if (field.isRepeated()) {
                    message.addRepeatedField(field, value);
                } else {
                    message.setField(field, value);
                }
            }
        }
        return message.build();
    }

    private boolean isSet(FieldDescriptor field) {
        if (field.getRealContainingOneof() != null) {
            return field.getRealContainingOneof().getFields().indexOf(field) == ordinal();
        }
        boolean isOptional = field.hasPresence() || field.getJavaType() == FieldDescriptor.JavaType.BYTE_STRING;
        return !CONTINUATIONS.contains(field.getName())
                && !(this == BARE && isOptional && !REQUIRED.contains(field.getName()));
    }

    private Object value(Message.Builder message, FieldDescriptor field, String path) {
        if (path.equals("ListHeldLocksResponse.locks.kind")) {
            // The recordings have the kinds of version 1.0, which `ctl` reads with other calls.
            return "lock";
        }
        Object restricted = RESTRICTED.keySet().stream()
                .filter(path::endsWith)
                .map(RESTRICTED::get)
                .findAny()
                .orElse(null);
        int hash = 1_000 + Math.floorMod(path.hashCode(), 8_999);
        int usual = this == OTHER && path.matches(".*(millis|permits|lease|alone)") ? 0 : hash;
        int number = restricted instanceof Integer given ? given : usual;
        String text = restricted instanceof String given ? given : path.replaceFirst(".*\\.(\\w+\\.\\w+)", "$1");
        return switch (field.getJavaType()) {
            case INT -> number;
            case LONG -> (long) number;
            case FLOAT -> number / 4f;
            case DOUBLE -> number / 4d;
            case BOOLEAN -> this == FULL || (this == BARE && hash % 2 == 0);
            case STRING -> text;
            case BYTE_STRING -> ByteString.copyFromUtf8("\u00e9" + text).substring(this == OTHER ? 1 : 0);
            case ENUM -> {
                var constants = field.getEnumType().getValues();
                yield constants.get(Math.min(ordinal() + 1, constants.size() - 1));
            }
            case MESSAGE -> fill(message.newBuilderForField(field), path);
        };
    }
}
