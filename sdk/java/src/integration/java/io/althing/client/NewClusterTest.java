package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.discovery.InstanceOptions;
import io.althing.testkit.TestCluster;
import org.junit.jupiter.api.Test;

/// A new cluster accepts requests to its state machines two or three seconds after its start.
class NewClusterTest {
    @Test
    void firstRequestsWaitInsteadOfBeingRefused() throws Exception {
        try (TestCluster cluster = TestCluster.inJvm(1)) {
            // Unlike startAll, this does not wait until the member accepts all requests.
            cluster.restart(0);
            try (Althing althing = cluster.connect()) {
                var registration = althing.services().register(InstanceOptions.of("web", "10.0.0.1", 1));
                assertThat(althing.locks().lock("first").acquire().await().isSafe())
                        .isTrue();
                assertThat(registration.started().await().isRegistered()).isTrue();
            }
        }
    }
}
