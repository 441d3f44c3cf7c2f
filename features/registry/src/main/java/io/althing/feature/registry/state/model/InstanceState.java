package io.althing.feature.registry.state.model;

/// The state that the owner of an instance, or an operator, has set for it. Clients call only
/// instances that are `UP` and not [Health#CRITICAL].
public enum InstanceState {
    STARTING,
    UP,
    /// The instance still responds, but will stop soon. Clients should call other instances.
    DRAINING,
    DOWN
}
