package io.althing.compatibility.tasks.serial;

import io.althing.platform.differential.Difference;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
/// Describes an object graph as a tree: the class, the fields and the elements of each object, and
/// which objects are shared. It includes transient and synthetic fields.
///
/// @param text the class with the value or size, or the path at which the object first occurred

record GraphOutline(String text, Map<String, GraphOutline> parts) {
    static GraphOutline of(Callable<Object> graph) {
        try {
            return describe(graph.call(), "root", new IdentityHashMap<>());
        } catch (Exception | StackOverflowError e) {
            // Kryo wraps some failures in one of its own.
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            return new GraphOutline("failure " + cause, Map.of());
        }
    }

    private static GraphOutline describe(Object value, String path, IdentityHashMap<Object, String> seen)
            throws IllegalAccessException {
        if (value == null) {
            return new GraphOutline("null", Map.of());
        }
        String type = value.getClass().getTypeName().replaceAll(".*\\.(SampleClasses.)?", "");
        if (seen.containsKey(value)) {
            return new GraphOutline(type + " shared with " + seen.get(value), Map.of());
        }
        Map<String, Object> contents = contents(value);
        if (contents.isEmpty()) {
            return new GraphOutline(value.getClass().isArray() ? type : type + " " + value, Map.of());
        }
        // An immutable collection may arrive as two equal ones. Its elements must stay shared.
        if (!type.contains("Immutable") && !type.contains("Unmodifiable")) {
            seen.put(value, path);
        }
        Map<String, GraphOutline> parts = new LinkedHashMap<>();
        for (var each : contents.entrySet()) {
            parts.put(each.getKey(), describe(each.getValue(), path + "/" + each.getKey(), seen));
        }
        return new GraphOutline(type + " " + parts.keySet(), parts);
    }

    private static Map<String, Object> contents(Object value) throws IllegalAccessException {
        Map<String, Object> contents = new LinkedHashMap<>();
        Consumer<Object> append = element -> contents.put(Integer.toString(contents.size()), element);
        switch (value) {
            case Map<?, ?> map -> {
                // Reading an entry moves it to the end if the map is in the order of access.
                contents.put(
                        "first",
                        map.isEmpty() ? null : map.get(map.keySet().iterator().next()));
                map.forEach((key, entry) -> contents.put(key.toString(), entry));
            }
            case HashSet<?> set
            when !(set instanceof LinkedHashSet) -> set.stream().sorted().forEach(append);
            case Collection<?> elements -> elements.forEach(append);
            case AtomicReference<?> reference -> append.accept(reference.get());
            case Throwable failure ->
                Stream.of(failure.getMessage(), failure.getCause(), failure.getStackTrace()[0].getMethodName())
                        .forEach(append);
            default ->
                IntStream.range(0, value.getClass().isArray() ? Array.getLength(value) : 0)
                        .forEach(i -> append.accept(Array.get(value, i)));
        }
        for (Class<?> type = value.getClass(); !type.getModule().isNamed(); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    contents.put(type.getSimpleName() + "." + field.getName(), field.get(value));
                }
            }
        }
        return contents;
    }

    /// Returns the first object in which our copy differs from this one. Later differences can
    /// follow from it, because they can refer to it.
    Optional<Difference> firstDifference(String owner, String field, GraphOutline ours) {
        if (!text.equals(ours.text)) {
            return Optional.of(new Difference(owner, field, text, ours.text));
        }
        return parts.keySet().stream()
                .flatMap(name ->
                        parts.get(name).firstDifference(text.split(" ", 2)[0], name, ours.parts.get(name)).stream())
                .findFirst();
    }
}
