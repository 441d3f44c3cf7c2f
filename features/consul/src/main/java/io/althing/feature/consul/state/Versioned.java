package io.althing.feature.consul.state;

import io.althing.platform.state.Row;

/// A stored value with the revisions of its creation and its last change.
public record Versioned<T>(T value, long createRevision, long changeRevision) {
    static <T> Versioned<T> of(Row<?, T> row) {
        return new Versioned<>(row.value(), row.createRevision(), row.modRevision());
    }
}
