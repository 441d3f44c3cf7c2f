package io.althing.feature.keys.state;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import org.jspecify.annotations.Nullable;

/// The move of a range of sharded keys to another cluster.
///
/// @param id a timestamp, so that later moves have greater ids; 0 before the move has begun
/// @param to the exclusive end of the range; null for no end
/// @param source the cluster that serves the range now; empty if the range is not assigned

public record RangeMove(long id, Bytes from, @Nullable Bytes to, String source, String target) implements Validated {
    @Override
    public void validate() {
        if (range().isEmpty()) {
            throw new IllegalArgumentException("a range must end after its first key");
        }
        // The ends of a range never need to be longer than a key: a part of a move ends at an existing key, and the
        // end of a prefix range is no longer than the prefix.
        if (Math.max(from.length(), to == null ? 0 : to.length()) > KeysLimits.KEY_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the ends of a range have at most " + KeysLimits.KEY_BYTES_MAX + " bytes");
        }
    }

    public KeyRange range() {
        return new KeyRange(from, to);
    }

    RangeMove endingAt(@Nullable Bytes end) {
        return new RangeMove(id, from, end, source, target);
    }
}
