package io.althing.feature.keys.state;

import io.althing.store.data.Bytes;
import java.nio.charset.StandardCharsets;

/// A key, together with the keyspace that it belongs to: the ordinary keys or the sharded keys.

public record KeyName(boolean isSharded, Bytes key) {
    private static final int SHOWN_BYTES_MAX = 200;

    /// Returns the first 200 bytes of the key as text, for display.
    public String text() {
        return new String(key.array(), 0, Math.min(key.length(), SHOWN_BYTES_MAX), StandardCharsets.UTF_8);
    }
}
