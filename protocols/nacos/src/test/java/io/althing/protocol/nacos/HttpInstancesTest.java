package io.althing.protocol.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.command.Command;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What scripts do with instances.
class HttpInstancesTest {
    private static final HttpFixture NACOS = new HttpFixture();

    @AfterAll
    static void close() {
        NACOS.close();
    }

    private static String send(String method, String path) {
        return NACOS.send(method, path, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1", "/v2", "/v3/admin"})
    void anInstanceIsRegisteredChangedTakenOfflineAndRemoved(String version) {
        String service = "?groupName=g&serviceName=web" + version.charAt(2);
        String instance = version + "/ns/instance" + service + "&ip=10.0.0.1&port=80&clusterName=east";
        String list = "/v1/ns/instance/list" + service;
        assertThat(send("POST", instance + "&metadata=a%3D1"))
                .startsWith("200 ")
                .contains("ok");
        assertThat(send("PUT", instance + "&weight=0.5&metadata=%7B%22b%22:2%7D"))
                .startsWith("200 ");
        assertThat(send("GET", list)).contains("\"weight\":0.5", "\"a\":\"1\"", "\"b\":\"2\"", "\"ephemeral\":true");

        send("PUT", instance + "&enabled=false");
        send("POST", instance);
        assertThat(send("GET", list)).as("offline outlasts a registration").contains("\"hosts\":[]");
        assertThat(send("GET", instance))
                .as("so do the operator's weight and metadata, but not the client's earlier metadata")
                .contains("\"enabled\":false", "\"weight\":0.5", "\"b\":\"2\"")
                .doesNotContain("\"a\":");
        assertThat(send("GET", "/v1/ns/catalog/instances" + service)).contains("\"count\":1");
        send("PUT", instance + "&enabled=true");
        assertThat(send("GET", list)).contains("10.0.0.1");

        assertThat(send("PUT", instance.replace("east", "west") + "&enabled=false"))
                .startsWith("404 ");
        assertThat(send("DELETE", instance)).startsWith("200 ");
        assertThat(send("DELETE", instance)).startsWith("200 ");
        assertThat(send("GET", list)).contains("\"hosts\":[]");
    }

    @Test
    void onlyAnEphemeralInstanceHasALeaseAndEndsWithIt() {
        String instance = "?serviceName=beating&ip=10.0.0.1&port=80";
        assertThat(send("PUT", "/v1/ns/instance/beat" + instance)).contains("\"code\":20404");
        assertThat(send("POST", "/v3/client/ns/instance" + instance + "&heartBeat=true"))
                .contains("\"code\":21003");
        send("POST", "/v1/ns/instance" + instance + "&metadata=preserved.heart.beat.timeout%3D77000");
        send("POST", "/v1/ns/instance" + instance + "1&ephemeral=false");
        assertThat(send("PUT", "/v1/ns/instance/beat" + instance)).contains("\"code\":10200");

        var lease = NACOS.member.store().leases().stream()
                .filter(each -> each.ttl().toSeconds() == 77)
                .findFirst()
                .orElseThrow();
        var revoked = new CompletableFuture<Object>();
        NACOS.member.write(new Command.RevokeLease(lease.id()), revoked::complete);
        revoked.join();
        assertThat(send("GET", "/v1/ns/instance/list" + instance))
                .contains("\"port\":801")
                .doesNotContain("\"port\":80,");
    }

    @Test
    void theHealthOfAPersistentInstanceIsSet() {
        String instance = "?namespaceId=data&serviceName=db&ip=10.0.0.1&port=80";
        send("POST", "/v1/ns/instance" + instance + "&ephemeral=false");
        assertThat(send("PUT", "/v1/ns/health/instance" + instance + "&healthy=false"))
                .isEqualTo("200 ok");
        assertThat(send("GET", "/v1/ns/catalog/services?namespaceId=data"))
                .contains("\"name\":\"db\"", "\"ipCount\":1", "\"healthyInstanceCount\":0");
        assertThat(send("GET", "/v1/ns/service/list?namespaceId=data")).contains("\"doms\":[\"db\"]");
        assertThat(send("GET", "/v1/console/namespaces")).contains("\"namespace\":\"data\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"port=80", "ip=a", "ip=a&port=65536", "ip=a&port=1&weight=NaN", "ip=a&port=1&metadata=x"})
    void anInstanceThatIsNotValidIsRefused(String query) {
        assertThat(send("POST", "/v1/ns/instance?serviceName=invalid&" + query)).startsWith("400 ");
    }

    @Test
    void anInstanceKeepsItsHealthWhileItIsOffline() {
        String query = "?serviceName=sick&ip=10.0.0.1&port=80";
        String instance = "/v1/ns/instance" + query;
        send("POST", instance + "&ephemeral=false&healthy=false");
        send("PUT", instance + "&enabled=false");
        send("PUT", instance + "&enabled=true");
        assertThat(send("GET", instance)).contains("\"healthy\":false", "\"metadata\":{}");

        for (boolean isHealthy : new boolean[] {true, false}) {
            send("PUT", instance + "&enabled=false");
            send("PUT", "/v1/ns/health/instance" + query + "&healthy=" + isHealthy);
            assertThat(send("GET", instance)).contains("\"healthy\":" + isHealthy, "\"enabled\":false");
            send("PUT", instance + "&enabled=true");
            assertThat(send("GET", instance)).contains("\"healthy\":" + isHealthy, "\"enabled\":true");
        }
    }

    @Test
    void aHeartbeatWithoutADescriptionKeepsTheRegisteredInterval() {
        String instance = "?serviceName=quick&ip=10.0.0.1&port=80";
        send("POST", "/v1/ns/instance" + instance + "&metadata=preserved.heart.beat.interval%3D2000");
        assertThat(send("PUT", "/v1/ns/instance/beat" + instance)).contains("\"clientBeatInterval\":2000");
    }

    @Test
    void aServiceIsDescribedWithTheDefaultsOfNacos() {
        send("POST", "/v1/ns/instance?serviceName=described&ip=10.0.0.1&port=80&ephemeral=false");
        assertThat(send("GET", "/v1/ns/service?serviceName=described"))
                .contains("\"protectThreshold\":0.0", "\"type\":\"none\"", "\"healthChecker\":{\"type\":\"TCP\"}");
    }

    @Test
    void theMembersAreListedAsNodes() {
        String nodes = "/v2/core/cluster/node/list";
        assertThat(send("GET", nodes + "?state=up")).contains("\"address\":\"127.0.0.1:", "\"state\":\"UP\"");
        assertThat(send("GET", nodes + "?state=DOWN")).contains("\"data\":[]");
        assertThat(send("GET", nodes + "?address=other")).contains("\"data\":[]");
        assertThat(send("GET", nodes + "?state=odd")).startsWith("400 ");
    }
}
