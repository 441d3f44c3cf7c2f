package io.althing.platform.encoding;

import io.althing.store.data.ByteReader;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record: the tag and the value of each field that does not have its default value, then a zero.
/// The tag of a field is its position, from 1.
///
/// Because default values are left out, a field that a later build adds does not change the bytes
/// until it is used. So members of both builds keep the same state.
final class RecordShape implements Shape {
    /// @param absent the value if the field is left out; null for a nullable field, and for one that is
    ///     always written
    record Component(
            Field field,
            Shape shape,
            int since,
            boolean isNullable,
            @Nullable Object absent) {
        @Nullable
        Object of(Object record) {
            try {
                return field.get(record);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    final Class<?> type;
    final List<Component> components;
    private final Constructor<?> constructor;

    RecordShape(Class<?> type, List<Component> components, Constructor<?> constructor) {
        this.type = type;
        this.components = List.copyOf(components);
        this.constructor = constructor;
    }

    @Override
    public void write(Object record, Encoder out) {
        writeFields(record, out);
        out.bytes.writeByte(0);
    }

    /// Writes a record that nothing follows.
    void writeFields(Object record, Encoder out) {
        for (int i = 0; i < components.size(); i++) {
            Component component = components.get(i);
            Object value = component.of(record);
            if (value == null && !component.isNullable) {
                throw new IllegalArgumentException(this + "." + component.field.getName() + " is missing");
            }
            if (value != null && !value.equals(component.absent)) {
                out.uses(component.since);
                out.bytes.writeVarint(i + 1);
                component.shape.write(value, out);
            }
        }
        if (out.isValidating && record instanceof Validated validated) {
            validated.validate();
        }
    }

    @Override
    public Object read(ByteReader in) {
        return readFields(in, false);
    }

    /// @param isLast whether the record ends with the bytes, rather than with a zero
    Object readFields(ByteReader in, boolean isLast) {
        var values = new @Nullable Object[components.size()];
        long tag = nextTag(in, isLast);
        for (int i = 0; i < values.length; i++) {
            Component component = components.get(i);
            if (tag == i + 1) {
                values[i] = component.shape.read(in);
                tag = nextTag(in, isLast);
            } else if (component.absent != null || component.isNullable) {
                values[i] = component.absent;
            } else {
                throw new IllegalArgumentException("a stored " + this + " has no " + component.field.getName());
            }
        }
        if (tag != 0) {
            throw new IllegalArgumentException(
                    "a stored " + this + " has the field " + tag + ", which this build does not know");
        }
        return create(values);
    }

    private static long nextTag(ByteReader in, boolean isLast) {
        return isLast && in.remaining() == 0 ? 0 : in.readVarint();
    }

    Object create(@Nullable Object[] values) {
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("the constructor of " + this + " refuses stored data", e);
        }
    }

    @Override
    public String toString() {
        return Shapes.nameOf(type);
    }
}
