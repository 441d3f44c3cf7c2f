package io.althing.tasks.serial;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.serializers.FieldSerializer;
import java.util.Arrays;
import java.util.Comparator;

/// Serialises an ordinary object field by field, so that it can be a part of any cycle.
final class ObjectFields extends FieldSerializer<Object> {
    private final References references;

    ObjectFields(Kryo kryo, Class<?> type, References references) {
        super(kryo, type);
        this.references = references;
        // On a cycle, a hash table receives this object before all its fields are read. So the fields
        // that a hash code usually depends on come first.
        Arrays.sort(
                getFields(),
                Comparator.comparing(field -> !isPlain(field.getField().getType())));
    }

    private static boolean isPlain(Class<?> type) {
        return type.isPrimitive()
                || type.isEnum()
                || type.isRecord()
                || (AllowList.isJdk(type) && Comparable.class.isAssignableFrom(type));
    }

    @Override
    public Object read(Kryo kryo, Input input, Class<?> type) {
        references.requireComplete();
        Object object = create(kryo, input, type);
        kryo.reference(object);
        for (CachedField field : getFields()) {
            field.read(input, object);
            references.fieldWasRead(object, field.getField());
        }
        return object;
    }
}
