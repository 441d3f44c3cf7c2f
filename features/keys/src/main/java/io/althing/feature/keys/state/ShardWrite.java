package io.althing.feature.keys.state;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import org.jspecify.annotations.Nullable;

/// A write of a sharded key.
///
/// @param value the new value; null to delete the key

public record ShardWrite(Bytes key, @Nullable Bytes value) implements Validated {
    @Override
    public void validate() {
        KeysLimits.checkKey(key);
    }
}
