package io.althing.embedded;

import org.testcontainers.lifecycle.Startable;

/// Runs a cluster from Althing's image, within the life cycle of Testcontainers 1.21 or 2. Use it in
/// place of [EmbeddedAlthing] if your tests already manage their containers that way.
///
/// ```java
/// @Container
/// static final AlthingContainer ALTHING = new AlthingContainer("althing:VERSION");
///
/// @Test
/// void ordersAreConfigured() {
///     String nacos = ALTHING.cluster().addresses("nacos", ",");
/// }
/// ```
///
/// Thread-safe.
public final class AlthingContainer implements Startable {
    private final ClusterSettings settings;

    /// Null while the cluster is stopped.
    private EmbeddedCluster cluster;

    /// Describes one empty member.
    public AlthingContainer(String image) {
        this(image, ClusterSettings.defaults());
    }

    /// Describes a cluster with other settings. Each member is a container.
    public AlthingContainer(String image, ClusterSettings settings) {
        this.settings = settings.image(image);
    }

    /// Starts the containers, and returns when all members serve. Has no effect if they have been started.
    @Override
    public synchronized void start() {
        if (cluster == null) {
            cluster = EmbeddedCluster.start(settings);
        }
    }

    /// Returns the running cluster, with its addresses and faults.
    ///
    /// @throws IllegalStateException if the containers have not been started
    public synchronized EmbeddedCluster cluster() {
        if (cluster == null) {
            throw new IllegalStateException("Althing has not been started. Call start(), or add @Container");
        }
        return cluster;
    }

    /// Removes the containers with their data.
    @Override
    public synchronized void stop() {
        if (cluster != null) {
            cluster.close();
            cluster = null;
        }
    }
}
