package io.althing.client.config;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Binds configuration items to the components of records. Exception messages name the items but
/// never include their values, which can be secrets. An exception from the constructor of a record
/// is passed on unchanged.
final class RecordBinder {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,12})\\s*(ms|s|m|h|d)");

    /// An item with its key as the file spells it.
    private record Item(String key, String value) {}

    private final NavigableMap<String, Item> items = new TreeMap<>();

    RecordBinder(Map<String, String> items) {
        items.forEach((key, value) -> this.items.put(normalised(key), new Item(key, value)));
    }

    private static String normalised(String key) {
        return key.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }

    <T> T bind(Class<T> type, @Nullable T defaults) throws ReflectiveOperationException {
        return bind(type, "", defaults);
    }

    /// Creates a record from the items under a prefix.
    ///
    /// @param prefix the common prefix of the items' keys; either empty or ending in a dot
    private <T> T bind(Class<T> type, String prefix, @Nullable Object defaults) throws ReflectiveOperationException {
        RecordComponent[] components = type.getRecordComponents();
        Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            Object other = null;
            if (defaults != null) {
                components[i].getAccessor().setAccessible(true);
                other = components[i].getAccessor().invoke(defaults);
            }
            values[i] = value(components[i].getGenericType(), prefix + components[i].getName(), other);
        }
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        Constructor<T> constructor = type.getDeclaredConstructor(types);
        constructor.setAccessible(true);
        try {
            return constructor.newInstance(values);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException) {
                throw (RuntimeException) e.getCause();
            }
            throw e;
        }
    }

    private Object value(Type type, String name, @Nullable Object other) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType parameterized) {
            return generic(parameterized, name, other);
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord()) {
            return bind(plain, name + ".", other);
        }
        Item item = items.get(normalised(name));
        if (item != null) {
            return scalar(plain, item.key(), item.value().strip(), item.value());
        }
        if (other == null) {
            throw new IllegalArgumentException("the item " + name + " is missing");
        }
        return other;
    }

    private Object generic(ParameterizedType type, String name, @Nullable Object other)
            throws ReflectiveOperationException {
        Type[] arguments = type.getActualTypeArguments();
        Item item = items.get(normalised(name));
        if (type.getRawType() == Optional.class) {
            boolean isPresent = item != null || !below(name).isEmpty() || has(name + "[0]");
            return isPresent ? Optional.of(value(arguments[0], name, null)) : other == null ? Optional.empty() : other;
        }
        if (type.getRawType() == List.class) {
            if (item != null) {
                return list(arguments[0], item);
            }
            List<Object> elements = new ArrayList<>();
            while (has(name + "[" + elements.size() + "]")) {
                elements.add(value(arguments[0], name + "[" + elements.size() + "]", null));
            }
            return elements.isEmpty() && other != null ? other : List.copyOf(elements);
        }
        if (type.getRawType() == Map.class && arguments[0] == String.class) {
            Map<String, Object> entries = new TreeMap<>();
            for (String key : below(name)) {
                entries.put(key, value(arguments[1], name + "." + key, null));
            }
            return entries.isEmpty() && other != null ? other : Map.copyOf(entries);
        }
        throw unsupported(name, type);
    }

    private static List<Object> list(Type type, Item item) {
        List<Object> elements = new ArrayList<>();
        if (!item.value().isBlank()) {
            for (String each : item.value().split(",", -1)) {
                if (!(type instanceof Class<?> elementType)) {
                    throw unsupported(item.key(), type);
                }
                elements.add(scalar(elementType, item.key(), each.strip(), each.strip()));
            }
        }
        return List.copyOf(elements);
    }

    /// Whether there is an item at or below an element of a list.
    private boolean has(String element) {
        String next = items.ceilingKey(normalised(element));
        return next != null && next.startsWith(normalised(element));
    }

    /// Returns the distinct key segments that directly follow `name` and a dot.
    private List<String> below(String name) {
        String prefix = normalised(name) + ".";
        int depth = prefix.length() - prefix.replace(".", "").length();
        return items.entrySet().stream()
                .filter(each -> each.getKey().startsWith(prefix))
                .map(each -> each.getValue().key().split("\\.")[depth].replaceFirst("(\\[\\d+])+$", ""))
                .distinct()
                .toList();
    }

    private static IllegalArgumentException unsupported(String name, Type type) {
        return new IllegalArgumentException("the item " + name + " cannot be of the type " + type.getTypeName());
    }

    /// Converts an item's text to a scalar type.
    ///
    /// @param value the text without surrounding whitespace
    private static Object scalar(Class<?> type, String key, String value, String original) {
        try {
            if (type == String.class) {
                return original;
            } else if (type == int.class || type == Integer.class) {
                return Integer.valueOf(value);
            } else if (type == long.class || type == Long.class) {
                return Long.valueOf(value);
            } else if (type == double.class || type == Double.class) {
                return Double.valueOf(value);
            } else if (type == BigDecimal.class) {
                return new BigDecimal(value);
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("the item " + key + " must be a number of the type "
                    + type.getSimpleName().toLowerCase(Locale.ROOT));
        }
        if (type == boolean.class || type == Boolean.class) {
            if (!value.equals("true") && !value.equals("false")) {
                throw new IllegalArgumentException("the item " + key + " must be true or false");
            }
            return Boolean.valueOf(value);
        } else if (type == Duration.class) {
            return duration(key, value);
        } else if (type.isEnum()) {
            return constant(type, key, value);
        }
        throw unsupported(key, type);
    }

    private static Object constant(Class<?> type, String key, String value) {
        for (Object each : type.getEnumConstants()) {
            if (normalised(((Enum<?>) each).name()).equals(normalised(value))) {
                return each;
            }
        }
        throw new IllegalArgumentException(
                "the item " + key + " must be one of " + Arrays.toString(type.getEnumConstants()));
    }

    private static Duration duration(String key, String value) {
        Matcher matcher = DURATION.matcher(value);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "the item " + key + " must be a duration, such as 500ms, 10s, 5m, 2h or 1d");
        }
        long amount = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "ms" -> Duration.ofMillis(amount);
            case "s" -> Duration.ofSeconds(amount);
            case "m" -> Duration.ofMinutes(amount);
            case "h" -> Duration.ofHours(amount);
            default -> Duration.ofDays(amount);
        };
    }
}
