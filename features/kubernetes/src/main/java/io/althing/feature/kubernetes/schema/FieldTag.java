package io.althing.feature.kubernetes.schema;

import java.util.ArrayList;
import java.util.List;

/// How Kubernetes encodes a field of a built-in type.
///
/// @param numbers of the field in protobuf, after those of the messages that it is embedded in
/// @param isPointer whether an absent value differs from zero
/// @param omitsEmpty whether JSON leaves out zero, false, and empty texts, lists and maps
/// @param omitsZero whether JSON also leaves out an empty structure or time
public record FieldTag(List<Integer> numbers, boolean isPointer, boolean omitsEmpty, boolean omitsZero) {
    static final FieldTag NONE = new FieldTag(List.of(), false, false, false);

    /// @param text such as `2.1 pointer omitempty`
    static FieldTag parse(String text) {
        List<Integer> numbers = new ArrayList<>();
        for (String number : text.split(" ", -1)[0].split("\\.", -1)) {
            numbers.add(Integer.valueOf(number));
        }
        return new FieldTag(numbers, text.contains("pointer"), text.contains("omitempty"), text.contains("omitzero"));
    }
}
