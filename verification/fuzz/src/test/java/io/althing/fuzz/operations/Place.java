package io.althing.fuzz.operations;

import io.althing.store.data.Bytes;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A text or a collection somewhere in a request, which can be replaced by a larger or another one.
///
/// @param path the names of the fields that lead to it
/// @param replace returns the whole request with another value here, or null if that is not valid
record Place(String path, Type type, Object value, Function<Object, @Nullable Object> replace) {
    /// Returns the places in a value. Of a list, only the last element is entered.
    static List<Place> in(Object value) {
        return new Place("", value.getClass(), value, other -> other)
                .withParts()
                .toList();
    }

    private Stream<Place> withParts() {
        return switch (value) {
            case String _, Bytes _, Map<?, ?> _ -> Stream.of(this);
            case List<?> list
            when !list.isEmpty() -> {
                Place last = part("[]", elementType(0), list.getLast(), other -> {
                    var elements = new ArrayList<Object>(list);
                    elements.set(list.size() - 1, other);
                    return elements;
                });
                yield Stream.concat(last.withParts(), Stream.of(this));
            }
            case Collection<?> _ -> Stream.of(this);
            case Record record ->
                IntStream.range(0, RecordType.of(record.getClass()).fields().size())
                        .boxed()
                        .flatMap(position -> inField(record, position));
            default -> Stream.of();
        };
    }

    private Stream<Place> inField(Record record, int position) {
        RecordType shape = RecordType.of(record.getClass());
        RecordType.Field field = shape.fields().get(position);
        if (!(field.of(record) instanceof Object content)) {
            return Stream.of();
        }
        return part("." + field.name(), field.type(), content, other -> {
                    var values =
                            shape.fields().stream().map(each -> each.of(record)).toArray();
                    values[position] = other;
                    return shape.create(values) instanceof Record valid ? valid : null;
                })
                .withParts();
    }

    private Place part(String name, Type of, Object content, Function<Object, @Nullable Object> rebuild) {
        return new Place(path + name, of, content, rebuild.andThen(own -> own == null ? null : replace.apply(own)));
    }

    boolean isText() {
        return value instanceof String || value instanceof Bytes;
    }

    /// Returns the type of the elements of a collection. A map has keys at 0, and values at 1.
    Type elementType(int position) {
        return ((ParameterizedType) type).getActualTypeArguments()[position];
    }

    /// Returns the request with a suffix at the end of this text, or null if that is not valid.
    @Nullable
    Object appending(String suffix) {
        return replace.apply(value instanceof Bytes ? Bytes.utf8(value + suffix) : value + suffix);
    }

    /// Returns the request with more elements in this collection, or null if that is not valid.
    ///
    /// @param valueOfKey returns the value for a new key of a map
    @Nullable
    Object adding(List<Object> elements, UnaryOperator<Object> valueOfKey) {
        var kind = (Class<?>) ((ParameterizedType) type).getRawType();
        if (value instanceof Map<?, ?> map) {
            var entries = new LinkedHashMap<Object, Object>(map);
            elements.forEach(key -> entries.put(key, valueOfKey.apply(key)));
            return replace.apply(kind == SequencedMap.class ? entries : new TreeMap<>(entries));
        }
        var all = new ArrayList<Object>((Collection<?>) value);
        all.addAll(elements);
        return replace.apply(kind == List.class || kind == Collection.class ? all : new TreeSet<>(all));
    }
}
