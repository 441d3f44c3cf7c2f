package io.althing.platform.read;

import io.althing.store.data.KeyRange;
import java.util.List;

/// The result of a read for [StateAccess#observe]: a value, and the keys from which it was
/// computed. The read is repeated when one of those keys changes.
///
/// @param ranges the keys that the value depends on, such as
///     [io.althing.platform.state.Slice#range]
public record Observed<T>(T value, List<KeyRange> ranges) {
    public static <T> Observed<T> of(T value, KeyRange... ranges) {
        return new Observed<>(value, List.of(ranges));
    }
}
