package io.althing.compatibility.nacos;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.compatibility.CallSequences;
import io.althing.compatibility.CallSequences.Client;
import io.althing.compatibility.CallSequences.Step;
import io.althing.compatibility.HttpResults;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.peer.NacosServer;
import io.althing.testkit.peer.NewerClients;
import io.althing.testkit.peer.PeerServers;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares a member with the server in `NACOS_HOME`. `-Dnacos.port=8848` uses a running server.
@Tag("thorough")
@Timeout(1_200)
class NacosDifferentialTest {
    private static PeerServers nacos;
    private static TestCluster cluster;
    private static int nacosPort = Integer.getInteger("nacos.port", 0);

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        if (nacosPort == 0) {
            assumeTrue(System.getenv("NACOS_HOME") != null, "set NACOS_HOME to a release of Nacos 3.0");
            nacos = NacosServer.start(
                    folder,
                    "--add-opens=java.base/java.lang=ALL-UNNAMED",
                    "--add-opens=java.base/java.util=ALL-UNNAMED",
                    "-Dnacos.core.auth.admin.enabled=false",
                    "-Dnacos.core.api.compatibility.admin.enabled=true",
                    "-Dnacos.core.api.compatibility.console.enabled=true");
            nacosPort = nacos.port(0);
        }
        Polling.await(
                "Nacos is ready",
                () -> HttpResults.send(
                                "GET",
                                "http://127.0.0.1:" + nacosPort + "/nacos/v1/ns/operator/metrics",
                                "",
                                "Accept",
                                "*/*")
                        .toString()
                        .contains("UP"));
        cluster = TestCluster.inJvm(1, "--health-check-networks=127.0.0.1")
                .withProtocols("nacos")
                .startAll();
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(nacos).ifPresent(PeerServers::close);
        Optional.ofNullable(cluster).ifPresent(TestCluster::close);
    }

    private static NacosWireClient original(String tenant) {
        return new NacosWireClient(tenant, nacosPort, nacosPort + 1_000);
    }

    private static NacosWireClient ours(String tenant) {
        int port = cluster.protocolPort(0, "nacos");
        return new NacosWireClient(tenant, port, port + NacosSetup.GRPC_PORT_OFFSET);
    }

    /// Avoids two races within Nacos.
    private record SerialWriter(Client client) implements Client {
        @Override
        public Map<String, Object> run(Step step) {
            Map<String, Object> result = step.isRead() ? client.run(step) : write(step);
            if (step.name().startsWith("remove") || step.name().equals("ConfigRemove")) {
                // Nacos updates its cache in unordered batches, so a removal can erase a later release for a tag.
                // The second marker is in a later batch than the first, and therefore than the removal.
                publishMarker();
                publishMarker();
            }
            return result;
        }

        /// Sends one write at a time, because concurrent inserts into Nacos' database Derby can time out on a lock.
        private Map<String, Object> write(Step step) {
            synchronized (SerialWriter.class) {
                return client.run(step);
            }
        }

        /// Publishes a file that no generated call uses, and waits until Nacos serves it.
        private void publishMarker() {
            Map<String, Object> file =
                    Map.of("dataId", UUID.randomUUID(), "group", "markers", "tenant", "markers", "content", "marker");
            write(NacosCalls.http("publish", "POST", "/v1/cs/configs", file));
            Step read = NacosCalls.http("read", "GET", "/v1/cs/configs", file);
            Polling.await(
                    "Nacos serves the marker",
                    () -> client.run(read).get("status").equals(200));
        }

        @Override
        public void close() {
            client.close();
        }
    }

    private void compare(int cases, Function<String, Client> original, Function<NacosCalls, List<List<Step>>> calls) {
        List<Integer> openPorts = List.of(nacosPort, cluster.protocolPort(0, "nacos"), cluster.clientPort(0));
        new CallSequences(getClass(), original, NacosDifferentialTest::ours)
                .check(cases, random -> calls.apply(new NacosCalls(random, openPorts)));
    }

    @Test
    void callsForConfigurationAgree() {
        compare(96, tenant -> new SerialWriter(original(tenant)), NacosCalls::configuration);
    }

    @Test
    void callsWithPatternsAgree() {
        compare(48, tenant -> new SerialWriter(original(tenant)), NacosCalls::searches);
    }

    @Test
    void historiesAgree() {
        compare(48, tenant -> new SerialWriter(original(tenant)), NacosCalls::history);
    }

    @Test
    void callsWithBoundariesAgree() {
        compare(48, tenant -> new SerialWriter(original(tenant)), NacosCalls::boundary);
    }

    @Test
    void nacosTreatsNewerClientsAsRecorded() throws IOException {
        NewerClients.check("nacos", nacosPort);
    }

    @Test
    void callsForServicesAgree() {
        compare(96, NacosDifferentialTest::original, NacosCalls::naming);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bothServersCorrectTheHealthOfAPersistentInstance(boolean isOpen) throws IOException {
        Map<String, Object> instance = Map.of(
                "serviceName",
                "probed-" + UUID.randomUUID(),
                "ephemeral",
                false,
                "ip",
                "127.0.0.1",
                "port",
                isOpen ? nacosPort : FreePorts.take(1).getFirst(),
                "healthy",
                !isOpen);
        Step list = NacosCalls.http("list", "GET", "/v1/ns/instance/list", instance);
        try (var original = original("");
                var ours = ours("")) {
            var both = List.of(original, ours);
            both.forEach(client -> client.run(NacosCalls.http("register", "POST", "/v1/ns/instance", instance)));
            for (var client : both) {
                Polling.await(
                        (client == ours ? "Althing" : "Nacos") + " has probed the instance",
                        () -> HttpResults.at(client.run(list), "/body/hosts/0/healthy")
                                .equals(Boolean.toString(isOpen)));
            }
        }
    }
}
