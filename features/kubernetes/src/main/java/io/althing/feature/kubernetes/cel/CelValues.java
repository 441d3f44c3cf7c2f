package io.althing.feature.kubernetes.cel;

import io.althing.feature.kubernetes.object.Quantity;
import io.althing.platform.program.Steps;
import io.althing.store.data.Bytes;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Defines equality, order and type names for the runtime values of CEL. Most values are plain Java
/// objects: `Long`, `Double`, `String`, `List`, `Map`, `Optional`, `Instant` and `Duration`.
final class CelValues {
    /// The steps that are charged for each element of a new list or map. In this way the budget of
    /// steps also limits the memory, to about 50 MB.
    static final int ELEMENT_STEPS = 40;

    /// The steps that are charged for each character of a new string.
    static final int CHARACTER_STEPS = 4;

    private static final Map<Class<?>, String> TYPE_NAMES = Map.ofEntries(
            Map.entry(Boolean.class, "bool"),
            Map.entry(Long.class, "int"),
            Map.entry(Unsigned.class, "uint"),
            Map.entry(Double.class, "double"),
            Map.entry(String.class, "string"),
            Map.entry(Bytes.class, "bytes"),
            Map.entry(Null.class, "null_type"),
            Map.entry(List.class, "list"),
            Map.entry(Map.class, "map"),
            Map.entry(Optional.class, "optional_type"),
            Map.entry(TypeName.class, "type"),
            Map.entry(Object.class, "dyn"),
            Map.entry(Instant.class, "google.protobuf.Timestamp"),
            Map.entry(Duration.class, "google.protobuf.Duration"));

    enum Null {
        NULL
    }

    record Unsigned(long bits) {
        @Override
        public String toString() {
            return Long.toUnsignedString(bits);
        }
    }

    record TypeName(String name) {}

    private CelValues() {}

    static Class<?> kindOf(Object value) {
        return switch (value) {
            case List<?> _ -> List.class;
            case Map<?, ?> _ -> Map.class;
            default -> value.getClass();
        };
    }

    static String nameOf(Class<?> kind) {
        return TYPE_NAMES.getOrDefault(kind, kind.getSimpleName());
    }

    static boolean isTypeName(String name) {
        return TYPE_NAMES.containsValue(name);
    }

    static boolean isNumber(Class<?> kind) {
        return kind == Long.class || kind == Double.class || kind == Unsigned.class;
    }

    static boolean areEqual(Object left, Object right, Steps steps) {
        steps.charge(10);
        if (left instanceof List<?> first && right instanceof List<?> second) {
            if (first.size() != second.size()) {
                return false;
            } else if (JsonValues.isUnordered(first) || JsonValues.isUnordered(second)) {
                return containsAll(first, second, steps) && containsAll(second, first, steps);
            }
            return IntStream.range(0, first.size()).allMatch(i -> areEqual(first.get(i), second.get(i), steps));
        } else if (left instanceof Map<?, ?> first && right instanceof Map<?, ?> second) {
            return first.size() == second.size()
                    && first.entrySet().stream()
                            .allMatch(each -> second.get(each.getKey()) instanceof Object other
                                    && areEqual(each.getValue(), other, steps));
        } else if (left instanceof Optional<?> first && right instanceof Optional<?> second) {
            return first.isEmpty() || second.isEmpty()
                    ? first.isEmpty() && second.isEmpty()
                    : areEqual(first.get(), second.get(), steps);
        } else if (isNumber(left.getClass()) && isNumber(right.getClass())) {
            return !isNan(left) && !isNan(right) && compare(left, right) == 0;
        } else if (left instanceof Quantity first && right instanceof Quantity second) {
            return first.value().compareTo(second.value()) == 0;
        }
        steps.charge(Math.min(length(left), length(right)));
        return left.equals(right);
    }

    /// Returns the length of a string, bytes or URL value, as the cost of reading it; 0 for all
    /// other values.
    static int length(Object value) {
        return switch (value) {
            case String text -> text.length();
            case Bytes bytes -> bytes.length();
            case URI url -> url.toString().length();
            default -> 0;
        };
    }

    static int indexOf(List<?> list, Object value, Steps steps) {
        for (int i = 0; i < list.size(); i++) {
            if (areEqual(list.get(i), value, steps)) {
                return i;
            }
        }
        return -1;
    }

    static boolean containsAll(List<?> list, List<?> wanted, Steps steps) {
        return wanted.stream().allMatch(each -> indexOf(list, each, steps) >= 0);
    }

    private static boolean isNan(Object value) {
        return value instanceof Double number && number.isNaN();
    }

    static int compare(Object left, Object right) {
        return switch (left) {
            case Long first when right instanceof Long second -> first.compareTo(second);
            case String first when right instanceof String second -> first.compareTo(second);
            case Boolean first when right instanceof Boolean second -> first.compareTo(second);
            case Bytes first when right instanceof Bytes second -> first.compareTo(second);
            case Instant first when right instanceof Instant second -> first.compareTo(second);
            case Duration first when right instanceof Duration second -> first.compareTo(second);
            default -> compareNumbers(left, right);
        };
    }

    private static int compareNumbers(Object left, Object right) {
        if (!isNumber(left.getClass()) || !isNumber(right.getClass())) {
            throw new CelException(
                    "no such overload: " + nameOf(kindOf(left)) + " and " + nameOf(kindOf(right)) + " have no order");
        } else if (isNan(left) || isNan(right)) {
            throw new CelException("NaN values cannot be ordered");
        } else if (left instanceof Double || right instanceof Double) {
            // Adding zero makes -0.0 equal to 0.0.
            return Double.compare(toDouble(left) + 0.0, toDouble(right) + 0.0);
        }
        return new BigInteger(left.toString()).compareTo(new BigInteger(right.toString()));
    }

    static double toDouble(Object number) {
        return number instanceof Number plain ? plain.doubleValue() : Double.parseDouble(number.toString());
    }

    /// Checks that a value may be a map key, and charges for hashing it. Other types, such as
    /// lists, are rejected, because hashing them would take time that is not counted.
    static Object key(Object value, Steps steps) {
        if (value instanceof String || value instanceof Boolean || isNumber(value.getClass())) {
            steps.charge(length(value));
            return value;
        }
        throw new CelException("unsupported key type: " + nameOf(kindOf(value)));
    }
}
