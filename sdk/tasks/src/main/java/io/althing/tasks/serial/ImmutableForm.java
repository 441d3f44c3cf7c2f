package io.althing.tasks.serial;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Serialises the immutable collections from `List.of`, `Set.of`, `Map.of` and `Stream.toList`.
/// Kryo's own serialisers are not used, because they reject null elements and make a cyclic
/// reference point to a temporary collection.
final class ImmutableForm extends Serializer<Object> {
    private static final Class<?> SHORT_LIST = List.of(1).getClass();
    static final Set<Class<?>> TYPES = Set.of(
            SHORT_LIST,
            List.of().getClass(),
            Set.of(1).getClass(),
            Set.of().getClass(),
            Map.of(1, 1).getClass(),
            Map.of().getClass());

    private final References references;

    ImmutableForm(References references) {
        this.references = references;
    }

    @Override
    public void write(Kryo kryo, Output output, Object value) {
        if (value instanceof Map<?, ?> map) {
            output.writeVarInt(2 * map.size(), true);
            map.forEach((key, entry) -> {
                kryo.writeClassAndObject(output, key);
                kryo.writeClassAndObject(output, entry);
            });
        } else {
            output.writeVarInt(((Collection<?>) value).size(), true);
            ((Collection<?>) value).forEach(element -> kryo.writeClassAndObject(output, element));
        }
    }

    @Override
    public Object read(Kryo kryo, Input input, Class<?> type) {
        List<Object> parts = new ArrayList<>();
        for (int left = input.readVarInt(true); left > 0; left--) {
            parts.add(kryo.readClassAndObject(input));
        }
        references.requireComplete();
        if (List.class.isAssignableFrom(type)) {
            return type == SHORT_LIST ? List.copyOf(parts) : parts.stream().toList();
        } else if (Set.class.isAssignableFrom(type)) {
            return Set.of(parts.toArray());
        }
        Map<Object, Object> map = new HashMap<>();
        for (int i = 0; i < parts.size(); i += 2) {
            map.put(parts.get(i), parts.get(i + 1));
        }
        return Map.copyOf(map);
    }
}
