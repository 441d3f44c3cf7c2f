package io.althing.compatibility.apollo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.compatibility.CallSequences;
import io.althing.compatibility.HttpResults;
import io.althing.testkit.TestCluster;
import io.althing.testkit.peer.ApolloServer;
import io.althing.testkit.peer.NewerClients;
import io.althing.testkit.peer.PeerServers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Compares a member with Apollo's config service, admin service and portal.
/// `-Dapollo.addresses=CONFIG,ADMIN,PORTAL` uses running servers.
@Tag("thorough")
@Timeout(1_200)
class ApolloDifferentialTest {
    @Test
    void callsOfApplicationsAndScriptsAgree(@TempDir Path folder) throws IOException {
        String running = System.getProperty("apollo.addresses");
        assumeTrue(running != null || System.getenv("APOLLO_PORTAL_JAR") != null, "set APOLLO_PORTAL_JAR");
        try (PeerServers apollo = running == null ? ApolloServer.withPortal(folder) : null;
                TestCluster cluster =
                        TestCluster.inJvm(1).withProtocols("apollo").startAll()) {
            List<String> addresses = running == null ? apollo.endpoints() : List.of(running.split(","));
            String portal = "http://" + addresses.getLast();
            String ours = "http://127.0.0.1:" + cluster.protocolPort(0, "apollo") + "/dev";
            NewerClients.check(
                    "apollo", URI.create("http://" + addresses.getFirst()).getPort());
            var sequences = new CallSequences(
                    getClass(),
                    name -> new ApolloWireClient(name, "http://" + addresses.getFirst(), portal, token(portal, name)),
                    name -> new ApolloWireClient(name, ours, ours, ""));
            assertAll(
                    () -> sequences.check(48, random -> new ApolloCalls(random).sequence()),
                    () -> sequences.check(
                            12,
                            random -> random.nextBoolean()
                                    ? new ApolloCalls(random).sequence()
                                    : new ApolloCalls(random).boundaries()));
        }
    }

    static String token(String portal, String name) {
        var consumer = Map.of(
                "appId",
                name,
                "name",
                name,
                "ownerName",
                "apollo",
                "orgId",
                "TEST1",
                "orgName",
                "test",
                "allowCreateApplication",
                true);
        var created = HttpResults.send(
                "POST", portal + "/consumers", HttpResults.json(consumer), "Content-Type", "application/json");
        assertThat(created).containsEntry("status", 200);
        return HttpResults.at(created, "/body/token");
    }
}
