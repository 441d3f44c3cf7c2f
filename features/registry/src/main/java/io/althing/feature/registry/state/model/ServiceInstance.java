package io.althing.feature.registry.state.model;

/// An instance with all that clients need to choose and call it. The registry writes it anew when the
/// instance, its health or its node's address changes, so one watch shows everything.
///
/// @param host the address of the instance, or that of its node
/// @param health the worst of all checks of the instance and its node
/// @param lease the instance is removed when it ends; 0 for a permanent one
/// @param isOverdue whether its owner did not renew its lease or report its health in time. The
///     registry keeps such an instance for a while if too many of the service are overdue
public record ServiceInstance(
        Instance definition, String host, InstanceState state, Health health, long lease, boolean isOverdue) {
    /// Whether clients should call it.
    public boolean isAvailable() {
        return state == InstanceState.UP && health != Health.CRITICAL;
    }
}
