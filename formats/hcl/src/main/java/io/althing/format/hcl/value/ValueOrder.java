package io.althing.format.hcl.value;

import java.util.stream.Collectors;

/// Compares values in the order in which Terraform lists the elements of a set.
final class ValueOrder {
    private ValueOrder() {}

    static int compareText(String left, String right) {
        for (int i = 0; i < Math.min(left.length(), right.length()); i++) {
            if (left.charAt(i) != right.charAt(i)) {
                return Integer.compare(left.codePointAt(i), right.codePointAt(i));
            }
        }
        return left.length() - right.length();
    }

    static int compare(Value left, Value right) {
        if (!left.isPresent() || !right.isPresent()) {
            return rank(left) - rank(right);
        }
        if (left.type().equals(Type.STRING)) {
            return compareText(left.asString(), right.asString());
        }
        if (left.type().equals(Type.NUMBER)) {
            return left.asNumber().compareTo(right.asNumber());
        }
        return compareText(key(left), key(right));
    }

    private static int rank(Value value) {
        return value.isNull() ? 2 : value.isKnown() ? 0 : 1;
    }

    private static String key(Value value) {
        if (!value.isPresent()) {
            return value.isNull() ? "~" : "?";
        }
        return switch (value.type()) {
            case Type.Primitive.STRING ->
                '"'
                        + value.asString()
                                .replace("\\", "\\\\")
                                .replace("\"", "\\\"")
                                .replace("\n", "\\n")
                        + '"';
            case Type.Primitive.BOOL -> value.asBool() ? "T" : "F";
            case Type.Primitive _ -> value.toString();
            case Type.MapOf _ ->
                value.entries().entrySet().stream()
                        .map(entry -> key(Value.of(entry.getKey())) + ":" + key(entry.getValue()) + ";")
                        .collect(Collectors.joining("", "{", "}"));
            case Type.CollectionOf _ -> "[" + keys(value) + "]";
            case Type.TupleOf _, Type.ObjectOf _ -> "<" + keys(value) + ">";
        };
    }

    private static String keys(Value value) {
        return value.parts().stream().map(part -> key(part) + ";").collect(Collectors.joining());
    }
}
