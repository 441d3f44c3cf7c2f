package io.althing.feature.kubernetes.schema;

import java.util.ArrayList;
import java.util.List;

/// Describes how Kubernetes encodes a field of a built-in type, as in the struct tags of its Go
/// code.
///
/// @param numbers the protobuf field numbers of the messages in which the field is embedded,
///     followed by its own number
/// @param isPointer whether an absent value differs from the zero value
/// @param omitsEmpty whether JSON leaves out zero, false, and empty strings, lists and maps
/// @param omitsZero whether JSON also leaves out an empty structure or time
public record FieldTag(List<Integer> numbers, boolean isPointer, boolean omitsEmpty, boolean omitsZero) {
    static final FieldTag NONE = new FieldTag(List.of(), false, false, false);

    /// Parses a tag such as `2.1 pointer omitempty`.
    static FieldTag parse(String text) {
        List<Integer> numbers = new ArrayList<>();
        for (String number : text.split(" ", -1)[0].split("\\.", -1)) {
            numbers.add(Integer.valueOf(number));
        }
        return new FieldTag(numbers, text.contains("pointer"), text.contains("omitempty"), text.contains("omitzero"));
    }
}
