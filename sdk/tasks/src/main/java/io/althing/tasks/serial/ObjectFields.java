package io.althing.tasks.serial;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.serializers.FieldSerializer;
import java.util.Arrays;
import java.util.Comparator;
import org.objenesis.ObjenesisException;
import org.objenesis.instantiator.ObjectInstantiator;
import org.objenesis.strategy.SerializingInstantiatorStrategy;
import org.objenesis.strategy.StdInstantiatorStrategy;

/// Serialises an ordinary object field by field, in a way that supports cyclic references.
final class ObjectFields extends FieldSerializer<Object> {
    private final References references;
    private final ObjectInstantiator<?> instantiator;

    ObjectFields(Kryo kryo, Class<?> type, References references) {
        super(kryo, type, withSyntheticFields());
        this.instantiator = instantiatorOf(type);
        this.references = references;
        // In a cycle, this object can be added to a hash table before all its fields are read. So read the simple
        // fields first, because a hash code usually depends on them.
        Arrays.sort(
                getFields(),
                Comparator.comparing(field -> !isPlain(field.getField().getType())));
    }

    /// Synthetic fields hold the outer object and the captured variables of an inner class.
    private static FieldSerializerConfig withSyntheticFields() {
        FieldSerializerConfig config = new FieldSerializerConfig();
        config.setIgnoreSyntheticFields(false);
        return config;
    }

    /// Creates objects without their own constructors, so that transient fields stay 0 or null. As
    /// in Ray, only the constructor of the first superclass that is not `Serializable` runs.
    private static ObjectInstantiator<?> instantiatorOf(Class<?> type) {
        try {
            return new SerializingInstantiatorStrategy().newInstantiatorOf(type);
        } catch (ObjenesisException e) {
            // The class is not Serializable, or that superclass has no constructor without parameters.
            return new StdInstantiatorStrategy().newInstantiatorOf(type);
        }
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
        Object object = instantiator.newInstance();
        kryo.reference(object);
        for (CachedField field : getFields()) {
            field.read(input, object);
            references.fieldWasRead(object, field.getField());
        }
        return object;
    }
}
