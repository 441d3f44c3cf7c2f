package io.althing.feature.registry.state.model;

/// What the owner of an instance, or an operator, says of it. Clients call instances that are UP and
/// not [Health#CRITICAL].
public enum InstanceState {
    STARTING,
    UP,
    /// It still responds, but leaves soon: clients call others.
    DRAINING,
    DOWN
}
