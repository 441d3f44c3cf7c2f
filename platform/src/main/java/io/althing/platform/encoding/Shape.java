package io.althing.platform.encoding;

import io.althing.store.data.ByteReader;
import org.jspecify.annotations.Nullable;

/// How the values of one Java type are stored. `toString` returns its name in a schema.
sealed interface Shape permits ScalarShape, ListShape, LazyListShape, MapShape, RecordShape, ChoiceShape {
    void write(Object value, Encoder out);

    /// @throws IllegalArgumentException if the bytes are not such a value
    Object read(ByteReader in);

    /// Returns the value of a field that is left out; null if such a field is always written.
    default @Nullable Object defaultValue() {
        return null;
    }
}
