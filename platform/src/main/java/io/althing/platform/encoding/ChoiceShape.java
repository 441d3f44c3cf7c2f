package io.althing.platform.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.UnreadableDataException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/// Encodes an enum or a sealed interface: a tag of two bytes that identifies the alternative,
/// followed by the record if there is one. The tag is a checksum of the name, so constants and
/// records can be reordered in the source.
final class ChoiceShape implements Shape {
    /// One enum constant, or one record of the sealed interface.
    ///
    /// @param identity the enum constant, or the class of the record
    /// @param record the shape of the record; null for an enum constant
    record Alternative(
            String name,
            int since,
            Object identity,
            @Nullable RecordShape record) {
        int tag() {
            var checksum = new CRC32();
            checksum.update(name.getBytes(StandardCharsets.UTF_8));
            return (int) checksum.getValue() & 0xFFFF;
        }
    }

    private record Tagged(int tag, Alternative alternative) {}

    final Class<?> type;
    private final Map<Integer, Alternative> byTag = new TreeMap<>();

    /// The alternatives by their identity. Never iterate over this map, because its order is not
    /// deterministic.
    private final IdentityHashMap<Object, Tagged> byIdentity = new IdentityHashMap<>();

    ChoiceShape(Class<?> type, List<Alternative> alternatives) {
        this.type = type;
        for (Alternative each : alternatives) {
            Alternative other = byTag.put(each.tag(), each);
            if (other != null) {
                throw new IllegalArgumentException(other.name + " and " + each.name + " of " + this
                        + " have the same tag: give the newer one another name with @StoredAs");
            }
            byIdentity.put(each.identity, new Tagged(each.tag(), each));
        }
    }

    /// Returns the alternatives in the order of their tags.
    Collection<Alternative> alternatives() {
        return byTag.values();
    }

    /// Writes the tag for `value`, which is an enum constant, a record, or the class of a record.
    /// Returns the matching alternative.
    Alternative writeTag(Object value, Encoder out) {
        Tagged tagged = byIdentity.get(value instanceof Record ? value.getClass() : value);
        if (tagged == null) {
            throw new IllegalArgumentException(value + " is not a " + this);
        }
        out.uses(tagged.alternative.since);
        out.bytes.writeByte(tagged.tag >> Byte.SIZE).writeByte(tagged.tag);
        return tagged.alternative;
    }

    Alternative readTag(ByteReader in) {
        int tag = in.readByte() << Byte.SIZE | in.readByte();
        Alternative alternative = byTag.get(tag);
        if (alternative == null) {
            throw new UnreadableDataException(
                    "a stored " + this + " has the tag " + tag + ", which this build does not know");
        }
        return alternative;
    }

    @Override
    public void write(Object value, Encoder out) {
        RecordShape record = writeTag(value, out).record;
        if (record != null) {
            record.write(value, out);
        }
    }

    @Override
    public Object read(ByteReader in) {
        Alternative alternative = readTag(in);
        return alternative.record == null ? alternative.identity : alternative.record.read(in);
    }

    @Override
    public String toString() {
        return Shapes.nameOf(type);
    }
}
