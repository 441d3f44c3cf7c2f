package io.althing.api.mapping;

import com.google.protobuf.Message;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A component of a record, or a field of a message. Fields are found by their generated methods,
/// because building protobuf's descriptors would slow the start of short programs.
///
/// @param name the name in lower camel case
/// @param presence the method `hasName` of a field that can be missing
/// @param parent the property whose value has this property; null at the top level
record Property(
        String name,
        Method getter,
        @Nullable Method presence,
        @Nullable Property parent) {
    private static final String FIELD_SUFFIX = "_FIELD_NUMBER";

    private interface Invocation {
        Object run() throws ReflectiveOperationException;
    }

    static List<Property> allOf(Class<?> type, @Nullable Property parent) {
        if (type.isRecord()) {
            return Stream.of(type.getRecordComponents())
                    .map(each -> new Property(each.getName(), each.getAccessor(), null, parent))
                    .toList();
        }
        Map<String, Method> getters = new HashMap<>();
        for (Method method : type.getDeclaredMethods()) {
            if (method.getParameterCount() == 0 && !method.isBridge()) {
                getters.put(method.getName().toUpperCase(Locale.ROOT), method);
            }
        }
        List<Property> all = new ArrayList<>();
        for (var constant : type.getFields()) {
            String field = constant.getName().replace(FIELD_SUFFIX, "").replace("_", "");
            Method getter = getters.getOrDefault(
                    "GET" + field + "MAP", getters.getOrDefault("GET" + field + "LIST", getters.get("GET" + field)));
            if (getter != null) {
                String name = withoutPrefix("get", getter.getName()).substring(0, field.length());
                all.add(new Property(name, getter, getters.get("HAS" + field), parent));
            }
        }
        return all;
    }

    /// Returns a function that creates a record or message from the values of its properties. A
    /// field whose value is null stays unset.
    static Function<Object[], Object> creator(Class<?> type, List<Property> properties) throws NoSuchMethodException {
        if (type.isRecord()) {
            var constructor = type.getConstructor(Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new));
            return values -> invoke(() -> constructor.newInstance(values));
        }
        Method newBuilder = type.getMethod("newBuilder");
        List<Method> setters = new ArrayList<>();
        for (Property each : properties) {
            setters.add(each.setter(newBuilder.getReturnType()));
        }
        return values -> invoke(() -> {
            var builder = (Message.Builder) newBuilder.invoke(null);
            for (int i = 0; i < values.length; i++) {
                if (values[i] != null) {
                    setters.get(i).invoke(builder, values[i]);
                }
            }
            return builder.build();
        });
    }

    private Method setter(Class<?> builder) throws NoSuchMethodException {
        String field = Character.toUpperCase(name.charAt(0)) + name.substring(1);
        Class<?> type = getter.getReturnType();
        return List.class.isAssignableFrom(type)
                ? builder.getMethod("addAll" + field, Iterable.class)
                : builder.getMethod((type == Map.class ? "putAll" : "set") + field, type);
    }

    Type type() {
        return getter.getGenericReturnType();
    }

    List<Property> children() {
        return allOf(getter.getReturnType(), this);
    }

    /// Returns the name without the prefix `is` and without a unit of time.
    String stem() {
        return withoutPrefix("is", name).replaceFirst("(Millis|Micros|Seconds)$", "");
    }

    /// Returns the value, or null if the value or its parent is null.
    ///
    /// @param mayBeMissing whether an unset field counts as null, instead of as its default
    @Nullable
    Object read(Object root, boolean mayBeMissing) {
        Object owner = parent == null ? root : parent.read(root, false);
        Method has = presence;
        if (owner == null || (mayBeMissing && has != null && !(Boolean) invoke(() -> has.invoke(owner)))) {
            return null;
        }
        return invoke(() -> getter.invoke(owner));
    }

    private static String withoutPrefix(String prefix, String name) {
        int at = prefix.length();
        return name.matches(prefix + "[A-Z].*")
                ? Character.toLowerCase(name.charAt(at)) + name.substring(at + 1)
                : name;
    }

    private static Object invoke(Invocation invocation) {
        try {
            return invocation.run();
        } catch (ReflectiveOperationException e) {
            // The constructor of a record can reject a value.
            if (e instanceof InvocationTargetException && e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(e);
        }
    }
}
