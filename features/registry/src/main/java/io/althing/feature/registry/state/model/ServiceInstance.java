package io.althing.feature.registry.state.model;

/// An instance with everything that clients need to choose and call it. The registry writes it
/// again whenever the instance, its health or its node's address changes, so one watch shows all of
/// these changes.
///
/// @param host the address of the instance or, if it has none, of its node
/// @param health the worst health among the checks of the instance and of its node
/// @param lease the lease whose end removes the instance; 0 if it has none, like a permanent
///     instance
/// @param isOverdue whether its owner failed to renew its lease or to report its health in time.
///     The registry keeps such an instance for a while if too many instances of the service expire
///     together
public record ServiceInstance(
        Instance definition, String host, InstanceState state, Health health, long lease, boolean isOverdue) {
    /// Returns whether clients should call this instance: it is `UP` and not critical.
    public boolean isAvailable() {
        return state == InstanceState.UP && health != Health.CRITICAL;
    }
}
