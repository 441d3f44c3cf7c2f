package io.althing.platform.encoding;

import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.ByteReader;
import io.althing.store.data.UnreadableDataException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes a record: a tag and a value for each field, and then a zero. The tag of a field is its
/// position, starting at 1. Fields that have their default value are left out.
///
/// So a field that a later build adds does not change the bytes until it is used, and members of
/// both builds keep the same state.
final class RecordShape implements Shape {
    /// One field of the record.
    ///
    /// @param since the feature level (version of the stored format) that added the field
    /// @param absent the default value, for which the field is left out; null for a nullable field,
    ///     and for a field that is always written
    record Component(
            String name,
            Shape shape,
            int since,
            boolean isNullable,
            @Nullable Object absent) {}

    final Class<?> type;
    final List<Component> components;

    /// The number of fields of the first feature level. Decoding charges each of them, but a later
    /// field only if it is present: a build without that field must charge the same for these bytes.
    private final long firstFields;

    /// The accessor, generated on first use. The race is harmless: two threads may both generate
    /// one, and an accessor has no state.
    private @Nullable RecordAccess access;

    RecordShape(Class<?> type, List<Component> components) {
        this.type = type;
        this.components = List.copyOf(components);
        this.firstFields = components.stream()
                .filter(each -> each.since <= FeatureLevel.FIRST)
                .count();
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

    /// Writes the fields without the final zero. Call it directly only for a record at the very end
    /// of the bytes.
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

    /// Reads the fields of a record, and creates it.
    ///
    /// @param isLast whether the record ends at the end of the input, rather than with a zero
    Object readFields(ByteReader in, boolean isLast) {
        var values = new @Nullable Object[components.size()];
        in.budget().step(firstFields);
        long tag = nextTag(in, isLast);
        for (int i = 0; i < values.length; i++) {
            Component component = components.get(i);
            if (tag == i + 1) {
                if (component.since > FeatureLevel.FIRST) {
                    in.budget().step(1);
                }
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
