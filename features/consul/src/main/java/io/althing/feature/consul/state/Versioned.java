package io.althing.feature.consul.state;

/// A stored value with the revisions of its creation and its last change.
public record Versioned<T>(T value, long createRevision, long changeRevision) {}
