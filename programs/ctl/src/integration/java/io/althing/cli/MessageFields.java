package io.althing.cli;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.stream.Stream;

/// Reads and changes the fields of any message by paths such as `topics.topic.name`. A path leads
/// through all elements of a list.
final class MessageFields {
    private MessageFields() {}

    /// Returns the paths of all fields that are no messages.
    static List<String> paths(Descriptor type) {
        return type.getFields().stream()
                .flatMap(field -> isMessage(field)
                        ? paths(field.getMessageType()).stream().map(rest -> field.getName() + "." + rest)
                        : Stream.of(field.getName()))
                .toList();
    }

    /// Returns whether the field has another value than its default, in at least one element.
    static boolean isSet(Message message, String path) {
        String[] names = path.split("\\.", 2);
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(names[0]);
        if (!message.getAllFields().containsKey(field)) {
            return false;
        }
        return !isMessage(field) || values(message, field).stream().anyMatch(each -> isSet((Message) each, names[1]));
    }

    /// Returns the message with the next value in a field.
    ///
    /// @param isAdding whether an empty list gets an element
    static Message changed(Message message, String path, boolean isAdding) {
        String[] names = path.split("\\.", 2);
        Message.Builder builder = message.toBuilder();
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(names[0]);
        List<?> values = values(message, field);
        if (values.isEmpty() && isAdding) {
            values =
                    List.of(isMessage(field) ? builder.newBuilderForField(field).build() : zero(field));
        }
        List<Object> changed = values.stream()
                .map(each -> isMessage(field) ? changed((Message) each, names[1], isAdding) : next(each))
                .toList();
        return builder.setField(field, field.isRepeated() ? changed : changed.getFirst())
                .build();
    }

    private static boolean isMessage(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
    }

    private static List<?> values(Message message, FieldDescriptor field) {
        return field.isRepeated() ? (List<?>) message.getField(field) : List.of(message.getField(field));
    }

    private static Object zero(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case STRING -> "";
            case LONG -> 0L;
            default -> throw new AssertionError("add the default value of an element of " + field.getFullName());
        };
    }

    private static Object next(Object value) {
        return switch (value) {
            case String text -> text + "x";
            case ByteString bytes -> bytes.concat(ByteString.copyFromUtf8("x"));
            case Integer number -> number + 1;
            case Long number -> number + 1;
            case Boolean truth -> !truth;
            case EnumValueDescriptor constant -> {
                List<EnumValueDescriptor> all = constant.getType().getValues();
                // The first constant can stand for a missing value.
                yield all.get(constant.getIndex() == 1 ? 2 : 1);
            }
            default -> throw new AssertionError("add the next value of " + value.getClass());
        };
    }
}
