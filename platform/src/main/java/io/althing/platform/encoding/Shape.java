package io.althing.platform.encoding;

import io.althing.store.data.ByteReader;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the values of one Java type. `toString` returns the type's name in a
/// [Schema].
sealed interface Shape permits ScalarShape, ListShape, LazyListShape, MapShape, RecordShape, ChoiceShape {
    void write(Object value, Encoder out);

    /// Decodes one value.
    ///
    /// @throws IllegalArgumentException if the bytes are not a value of this type
    Object read(ByteReader in);

    /// Returns the default value, for which a field of this type is left out of a record. Returns
    /// null if the type has no default, so that such a field is always written.
    default @Nullable Object defaultValue() {
        return null;
    }
}
