package io.althing.platform.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.Bytes;
import io.althing.store.data.WorkBudget;
import org.jspecify.annotations.Nullable;

/// Encodes the values of one class. Any thread.
///
/// It stores records, enums, sealed interfaces of records, `boolean`, `int`, `long`, `double`,
/// `String`, [Bytes], `Duration`, `UUID`, and `List`, `Set`, `SortedSet`, `Map`, `SortedMap` and
/// `SequencedMap` of these. A field may be `@Nullable`. Decoded collections cannot be modified. Sets
/// and maps are stored in their natural order, but a `SequencedMap` keeps its own.
///
/// A later build may append fields to a record, and add constants and records in any place, each with
/// [Since]. It may not remove or reorder fields, or change their types.
public final class ValueCodec<T> {
    private final Class<T> type;

    /// Derived at the first use, because a start would take longer for features that are not used.
    private volatile @Nullable Shape shape;

    public ValueCodec(Class<T> type) {
        this.type = type;
    }

    public Class<T> type() {
        return type;
    }

    Shape shape() {
        Shape known = shape;
        if (known == null) {
            known = Shapes.of(type);
            shape = known;
        }
        return known;
    }

    /// @throws IllegalArgumentException if the class cannot be stored, or a field is null that may not be
    public Encoded encode(T value) {
        var out = new Encoder(false);
        return new Encoded(Bytes.wrap(write(value, out)), out.level);
    }

    /// @throws IllegalArgumentException if the bytes are not a value that this build knows
    public T decode(Bytes bytes) {
        return decode(bytes, WorkBudget.NONE);
    }

    /// Charges a step for each field and element, also for those of a [Lazy] list when they are read.
    public T decode(Bytes bytes, WorkBudget budget) {
        return read(new ByteReader(bytes.array(), 0, bytes.length(), budget));
    }

    /// Checks each [Validated] record in the value, and returns its feature level and then its bytes.
    public Bytes encodeRequest(T value) {
        var out = new Encoder(true);
        out.bytes.writeByte(0);
        byte[] bytes = write(value, out);
        bytes[0] = (byte) out.level;
        return Bytes.wrap(bytes);
    }

    public T decodeRequest(Bytes request) {
        return decodeRequest(request, WorkBudget.NONE);
    }

    public T decodeRequest(Bytes request, WorkBudget budget) {
        return read(new ByteReader(request.array(), 1, request.length(), budget));
    }

    /// Returns the number of bytes in which a record is stored, for a limit in [Validated#validate].
    public static int sizeOf(Record value) {
        var out = new Encoder(false);
        ((RecordShape) Shapes.of(value.getClass())).writeFields(value, out);
        return out.bytes.size();
    }

    /// Returns the feature level that a request needs.
    public static int levelOf(Bytes request) {
        return new ByteReader(request.array()).readByte();
    }

    private byte[] write(T value, Encoder out) {
        if (shape() instanceof RecordShape record) {
            record.writeFields(value, out);
        } else {
            shape().write(value, out);
        }
        return out.bytes.toByteArray();
    }

    private T read(ByteReader in) {
        Object value = shape() instanceof RecordShape record ? record.readFields(in, true) : shape().read(in);
        in.requireEnd();
        return type.cast(value);
    }
}
