package io.althing.compatibility.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.kubernetes.object.PodHeaders;
import io.althing.testkit.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;

class PodAnnouncementTest {
    /// While authentication is off, a container would have all rights through the load balancer.
    @Test
    void aNodeLearnsEachAdvertisedAddressSoThatItCanCloseIt() throws Exception {
        try (var cluster = TestCluster.inJvm(1, "--advertise=192.0.2.7,10.0.0.0/8=192.0.2.8")
                        .withProtocols("kubernetes")
                        .startAll();
                var http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            var announcement = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + cluster.protocolPort(0, "kubernetes") + "/api"))
                    .header(PodHeaders.ACCOUNT, "default:default")
                    .build();

            var response = http.send(announcement, HttpResponse.BodyHandlers.discarding());

            assertThat(response.headers()
                            .firstValue(PodHeaders.OPEN_HOSTS)
                            .orElseThrow()
                            .split(","))
                    .contains("127.0.0.1", "192.0.2.7", "192.0.2.8");
        }
    }
}
