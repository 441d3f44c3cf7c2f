package io.althing.node.runtime;

import io.althing.node.environment.Environment;
import io.althing.node.membership.ClusterMembership;

/// Stops a member that was removed from the cluster. Used on the core thread only.
final class RemovalShutdown implements Runnable {
    private final Environment environment;
    private final ClusterMembership clusterMembership;
    private final long delayNanos;
    private boolean hasBegun;

    /// Creates the task without running it.
    ///
    /// @param delayNanos how long to wait before stopping, so that the client that requested the
    ///     removal still gets its response
    RemovalShutdown(Environment environment, ClusterMembership clusterMembership, long delayNanos) {
        this.environment = environment;
        this.clusterMembership = clusterMembership;
        this.delayNanos = delayNanos;
    }

    @Override
    public void run() {
        if (!hasBegun) {
            hasBegun = true;
            environment
                    .core()
                    .schedule(
                            delayNanos,
                            () -> environment.fatalErrorHandler().removed(clusterMembership.removalMessage()));
        }
    }
}
