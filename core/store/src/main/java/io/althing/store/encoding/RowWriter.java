package io.althing.store.encoding;

import org.jspecify.annotations.Nullable;

/// A callback that writes one row to the engine's meta column, or deletes the row if its value is
/// null.
public interface RowWriter {
    void write(byte[] key, byte @Nullable [] row);
}
