package io.althing.tasks.serial;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.serializers.FieldSerializer;
import java.util.Arrays;
import java.util.Comparator;

/// Serialises an ordinary object field by field, in a way that supports cyclic references.
final class ObjectFields extends FieldSerializer<Object> {
    private final References references;

    ObjectFields(Kryo kryo, Class<?> type, References references) {
        super(kryo, type);
        this.references = references;
        // In a cycle, this object can be added to a hash table before all its fields are read. So read the simple
        // fields first, because a hash code usually depends on them.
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
