package io.althing.platform.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.UnreadableDataException;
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
            String name,
            Shape shape,
            int since,
            boolean isNullable,
            @Nullable Object absent) {}

    final Class<?> type;
    final List<Component> components;

    /// Generated at the first use. Two threads may both do that, and an accessor has no fields.
    private @Nullable RecordAccess access;

    RecordShape(Class<?> type, List<Component> components) {
        this.type = type;
        this.components = List.copyOf(components);
    }

    RecordAccess access() {
        RecordAccess known = access;
        if (known == null) {
            known = RecordAccessors.of(type);
            access = known;
        }
        return known;
    }

    @Override
    public void write(Object record, Encoder out) {
        writeFields(record, out);
        out.bytes.writeByte(0);
    }

    /// Writes a record that nothing follows.
    void writeFields(Object record, Encoder out) {
        @Nullable Object[] values = access().componentsOf(record);
        for (int i = 0; i < values.length; i++) {
            Component component = components.get(i);
            Object value = values[i];
            if (value == null && !component.isNullable) {
                throw new IllegalArgumentException(this + "." + component.name + " is null, and not @Nullable");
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
        in.budget().step(values.length);
        long tag = nextTag(in, isLast);
        for (int i = 0; i < values.length; i++) {
            Component component = components.get(i);
            if (tag == i + 1) {
                values[i] = component.shape.read(in);
                tag = nextTag(in, isLast);
            } else if (component.absent != null || component.isNullable) {
                values[i] = component.absent;
            } else {
                throw new UnreadableDataException("a stored " + this + " has no " + component.name);
            }
        }
        if (tag != 0) {
            throw new UnreadableDataException(
                    "a stored " + this + " has the field " + tag + ", which this build does not know");
        }
        return access().create(values);
    }

    private static long nextTag(ByteReader in, boolean isLast) {
        return isLast && in.remaining() == 0 ? 0 : in.readVarint();
    }

    @Override
    public String toString() {
        return Shapes.nameOf(type);
    }
}
