package io.althing.feature.registry.state.model;

/// The result of a health check. The worst result counts for an instance: its own checks and those
/// of its node.
public enum Health {
    PASSING,
    WARNING,
    CRITICAL
}
