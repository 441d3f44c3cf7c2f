package io.althing.feature.registry.state;

import io.althing.platform.state.Row;

/// A record with the revisions of its changes.
///
/// @param createRevision when it was registered
/// @param changeRevision when it was last registered with other content, or its health, state or
///     output changed
public record Registered<T>(T value, long createRevision, long changeRevision) {
    public static <T> Registered<T> of(Row<?, T> row) {
        return new Registered<>(row.value(), row.createRevision(), row.modRevision());
    }
}
