package io.althing.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.server.FirstRequests;
import io.althing.server.TrainingRequests;
import io.althing.server.config.ProtocolFlags;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class FirstRequestsTest {
    @Test
    void eachProtocolHasARequestThatANewMemberAnswers() throws IOException {
        assertThat(ProtocolFlags.all())
                .map(flag -> flag.module().name())
                // The native API shares its server with etcd's, and the tests of the server add `lines`.
                .filteredOn(name -> !name.matches("native|lines"))
                .isSubsetOf(FirstRequests.ALL.stream()
                        .map(FirstRequests.Request::protocol)
                        .toList());
        try (var cluster = TestCluster.inJvm(1).withProtocols("all").startAll()) {
            for (FirstRequests.Request request : FirstRequests.ALL) {
                request.send(
                        request.flag().isEmpty() ? cluster.clientPort(0) : cluster.protocolPort(0, request.flag()));
            }
            new TrainingRequests(cluster.server(0)).send();
        }
    }

    @Test
    void nacosHasItsGrpcPortWhereItsClientsExpectIt() {
        try (var cluster = TestCluster.inJvm(3).withProtocols("nacos")) {
            assertThat(cluster.protocolPort(2, "nacos-grpc")).isEqualTo(cluster.protocolPort(2, "nacos") + 1_000);
        }
    }
}
