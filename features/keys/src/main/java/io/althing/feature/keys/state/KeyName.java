package io.althing.feature.keys.state;

import io.althing.store.data.Bytes;
import java.nio.charset.StandardCharsets;

/// A key in one of the two keyspaces that transactions use.

public record KeyName(boolean isSharded, Bytes key) {
    private static final int SHOWN_BYTES_MAX = 200;

    /// Returns the key for people.
    public String text() {
        return new String(key.array(), 0, Math.min(key.length(), SHOWN_BYTES_MAX), StandardCharsets.UTF_8);
    }
}
