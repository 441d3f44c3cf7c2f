package io.althing.cli;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.testkit.TestCluster;
import java.util.List;

/// Prepares a cluster for [FieldTrace].
final class TracedCluster {
    private TracedCluster() {}

    /// Adds the administrators `root` and `ann`. Without authentication, the fields with users stay
    /// empty.
    static void enableAuthentication(TestCluster cluster) {
        try (Althing anonymous = cluster.connect()) {
            anonymous.access().addRole("root").await();
            for (String user : List.of("root", "ann")) {
                anonymous.access().addUser(user, FieldTrace.PASSWORD).await();
                anonymous.access().grantRole(user, "root").await();
            }
            anonymous.access().enable().await();
        }
    }

    static Althing connect(TestCluster cluster, String user) {
        return Althing.connect(
                List.of(cluster.endpoint(0).toString()),
                AlthingOptions.defaults().login(user, FieldTrace.PASSWORD));
    }
}
