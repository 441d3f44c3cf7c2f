package io.althing.fuzz.operations;

import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Values that belong together, with the names of their fields: those of a row, or of an operation and
/// its response. An operation that takes several of its values from here fits the state.
final class Facts {
    private static final int ELEMENTS_MAX = 4;

    /// The values by their class, and then by the name of their field. The empty name has all.
    private final Map<Class<?>, Map<String, List<Object>>> all = new LinkedHashMap<>();

    /// Adds a value and its parts.
    Facts with(String name, @Nullable Object value) {
        switch (value) {
            case null -> {}
            case Collection<?> elements -> elements.stream().limit(ELEMENTS_MAX).forEach(each -> with(name, each));
            case Map<?, ?> map -> with(name, map.keySet()).with(name, map.values());
            case Bytes bytes -> add(name, bytes);
            case Record record -> {
                add(name, record);
                RecordType.of(record.getClass()).fields().forEach(field -> with(field.name(), field.of(record)));
            }
            default -> add(name, value);
        }
        return this;
    }

    private void add(String name, Object value) {
        var byName = all.computeIfAbsent(value.getClass(), _ -> new LinkedHashMap<>());
        byName.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
        if (!name.isEmpty()) {
            add("", value);
        }
    }

    Set<Class<?>> types() {
        return all.keySet();
    }

    /// Returns a value of a class; null if there is none.
    ///
    /// @param name of its field; empty for any
    @Nullable
    Object pick(String name, Class<?> type, RandomGenerator random) {
        List<Object> fitting = all.getOrDefault(type, Map.of()).get(name);
        return fitting == null ? null : fitting.get(random.nextInt(fitting.size()));
    }
}
