package io.althing.feature.registry.state.model;

/// The result of a health check. The health of an instance is the worst result among its own checks
/// and the checks of its node.
public enum Health {
    PASSING,
    WARNING,
    CRITICAL
}
