package io.althing.feature.registry.state;

import io.althing.platform.state.Row;

/// A record of the registry, with the revisions of its creation and its last change.
///
/// @param createRevision the revision at which it was registered
/// @param changeRevision the revision at which its description, health, state or output last
///     changed
public record Registered<T>(T value, long createRevision, long changeRevision) {
    public static <T> Registered<T> of(Row<?, T> row) {
        return new Registered<>(row.value(), row.createRevision(), row.modRevision());
    }
}
