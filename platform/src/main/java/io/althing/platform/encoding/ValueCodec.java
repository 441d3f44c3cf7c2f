package io.althing.platform.encoding;

import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.ByteReader;
import io.althing.store.data.Bytes;
import io.althing.store.data.ExpectedSize;
import io.althing.store.data.WorkBudget;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the values of one class. Thread-safe.
///
/// The supported types are records, enums, sealed interfaces of records, `boolean`, `int`, `long`,
/// `double`, `String`, [Bytes], `Duration`, `UUID`, and `List`, `Set`, `SortedSet`, `Map`,
/// `SortedMap` and `SequencedMap` of these. A field may be `@Nullable`. Decoded collections cannot
/// be modified. Sets and maps are stored in their natural order, but a `SequencedMap` keeps its own
/// order.
///
/// A later build may append fields to a record, and may add enum constants and records of a sealed
/// interface anywhere. Each addition needs [Since]. A later build must not remove or reorder
/// fields, or change their types.
public final class ValueCodec<T> {
    private static final ExpectedSize ANY_RECORD = Encoder.newExpectedSize();

    private final Class<T> type;
    private final ExpectedSize expected = Encoder.newExpectedSize();

    /// The encoder and decoder of the class. It is derived on first use, so that unused features do
    /// not slow down the start.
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

    /// Encodes a value without validating it.
    ///
    /// @throws IllegalArgumentException if the class cannot be stored, or a field is null without
    ///     being `@Nullable`
    public Encoded encode(T value) {
        var out = new Encoder(false, expected);
        return new Encoded(Bytes.wrap(write(value, out)), out.level);
    }

    /// Returns the total length of the value's strings and byte strings, plus the number of
    /// elements in its collections. Unlike the encoded size, this does not depend on numbers such
    /// as versions and times.
    public long contentSize(T value) {
        var out = new Encoder(false, expected);
        write(value, out);
        return out.contentSize;
    }

    /// Decodes a value.
    ///
    /// @throws IllegalArgumentException if the bytes are not a value that this build knows
    public T decode(Bytes bytes) {
        return decode(bytes, WorkBudget.NONE);
    }

    /// Decodes a value, and charges `budget` one step for each field and element, and more in large
    /// sorted maps. The elements of a [Lazy] list are charged later, when they are read.
    public T decode(Bytes bytes, WorkBudget budget) {
        return read(new ByteReader(bytes.array(), 0, bytes.length(), budget));
    }

    /// Validates each [Validated] record in the value, and encodes the value as a request. The
    /// first byte of the result is the feature level that the request needs.
    public Bytes encodeRequest(T value) {
        return encodeRequest(value, FeatureLevel.FIRST);
    }

    /// Encodes a request that needs at least `level`, because it contains encoded rows of that level.
    public Bytes encodeRequest(T value, int level) {
        var out = new Encoder(true, expected);
        out.uses(level);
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

    /// Returns the class of the value in a request, without decoding the value. For a sealed
    /// interface, that is the class of one of its records.
    public Class<?> typeOfRequest(Bytes request) {
        return shape() instanceof ChoiceShape choice
                        && choice.readTag(new ByteReader(request.array(), 1, request.length()))
                                        .identity()
                                instanceof Class<?> record
                ? record
                : type;
    }

    /// Returns the encoded size of a record in bytes. Use it to check a size limit in
    /// [Validated#validate].
    public static int sizeOf(Record value) {
        var out = new Encoder(false, ANY_RECORD);
        ((RecordShape) Shapes.of(value.getClass())).writeFields(value, out);
        return out.finish().length;
    }

    /// Returns the lowest feature level (version of the stored format) that can decode a request
    /// from [#encodeRequest].
    public static int levelOf(Bytes request) {
        return new ByteReader(request.array()).readByte();
    }

    private byte[] write(T value, Encoder out) {
        if (shape() instanceof RecordShape record) {
            record.writeFields(value, out);
        } else {
            shape().write(value, out);
        }
        return out.finish();
    }

    private T read(ByteReader in) {
        Object value = shape() instanceof RecordShape record ? record.readFields(in, true) : shape().read(in);
        in.requireEnd();
        return type.cast(value);
    }
}
