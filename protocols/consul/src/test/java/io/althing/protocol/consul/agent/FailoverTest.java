package io.althing.protocol.consul.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.platform.feature.Features;
import io.althing.protocol.consul.ConsulFixture;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.MembershipChange;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The instances of a member on another machine that is down.
class FailoverTest {
    private static final String DEREGISTER = "/v1/agent/service/deregister/web";
    private static final String MAINTENANCE = "/v1/agent/service/maintenance/web?enable=";

    private final ConsulFixture consul = new ConsulFixture();

    @BeforeEach
    void addMember() {
        consul.member.addFailedMember(8, "down", "10.0.0.2");
    }

    @AfterEach
    void close() {
        consul.close();
    }

    private void register(String node, String id, String address) throws Exception {
        register(node, id, address, "web");
    }

    private void register(String node, String id, String address, String service) throws Exception {
        String body = """
                {"Node": "%s", "Address": "10.0.0.2", "Service": {"Service": "%s", "ID": "%s", "Address": "%s"}}""";
        assertThat(consul.put("/v1/catalog/register", body.formatted(node, service, id, address))
                        .statusCode())
                .isEqualTo(200);
    }

    private int passing() throws Exception {
        return consul.json("/v1/health/service/web?passing").getAsJsonArray().size();
    }

    @Test
    void onlyTheInstancesOnItsMachineFailWithIt() throws Exception {
        register("down", "here", "");
        register("down", "elsewhere", "10.0.0.7");
        var check = MemberCheck.passing("down");
        var failed = RegistryRequest.of(
                new RegistryOperation.PutCheck(check, RegistryOperation.ANY),
                new RegistryOperation.ReportHealth(check.id(), Health.CRITICAL, ""));
        var written = new CompletableFuture<Object>();
        consul.member.write(failed.command(), written::complete);
        written.join();
        String query = "{\"Name\": \"all\", \"Service\": {\"Service\": \"web\"}}";
        consul.send(HttpRequest.newBuilder(consul.uri("/v1/query")).POST(HttpRequest.BodyPublishers.ofString(query)));

        for (String path : new String[] {"/v1/health/service/web?passing", "/v1/query/all/execute"}) {
            assertThat(consul.get(path).body()).contains("\"elsewhere\"").doesNotContain("\"here\"");
        }
    }

    @Test
    void aClientOnTheMachineOfAnInstanceContinuesHere() throws Exception {
        register("down", "web", "fd00::7");
        consul.clientAddress = "fd00:0:0:0:0:0:0:7";

        assertThat(consul.put(MAINTENANCE + true, "").statusCode()).isEqualTo(200);
        assertThat(passing()).isZero();
        assertThat(consul.put(MAINTENANCE + false, "").statusCode()).isEqualTo(200);
        assertThat(passing()).isEqualTo(1);
        assertThat(consul.put(DEREGISTER, "").statusCode()).isEqualTo(200);
        assertThat(consul.json("/v1/catalog/service/web").getAsJsonArray()).isEmpty();
    }

    @Test
    void aRepeatedDeregistrationLeavesTheInstanceOfAnotherClient() throws Exception {
        for (String address : new String[] {"10.0.0.7", "127.0.0.1"}) {
            register("down", "web", address);
            consul.put("/v1/agent/service/register", "{\"Name\": \"web\"}");
            assertThat(consul.put(DEREGISTER, "").statusCode()).isEqualTo(200);

            for (String path : new String[] {DEREGISTER, MAINTENANCE + true}) {
                var response = consul.put(path, "");
                assertThat(response.statusCode()).isEqualTo(404);
                assertThat(response.body())
                        .contains("/v1/catalog/deregister", "{\"Node\":\"down\",\"ServiceID\":\"web\"}");
            }
            assertThat(passing()).isEqualTo(1);
        }
    }

    /// After a restore, a member has no name until it starts, so its node looks like a former one.
    @Test
    void theServicesOfAnUnknownNodeStayUntilAllMembersHaveNames() throws Exception {
        write(new MembershipChange.Add(9, List.of("http://10.0.0.3:1"), true, 2));
        register("former", "web", "10.0.0.7");
        for (String node : List.of("former", "vacant")) {
            register(node, "consul", "", "consul");
            var check = MemberCheck.passing(node);
            write(RegistryRequest.of(
                            new RegistryOperation.PutCheck(check, RegistryOperation.ANY),
                            new RegistryOperation.ReportHealth(check.id(), Health.CRITICAL, ""))
                    .command());
        }

        awaitRemoval("vacant");
        assertThat(passing()).isEqualTo(1);

        write(new MembershipChange.Publish(
                9,
                "new",
                List.of(),
                List.of(),
                "new",
                FeatureLevel.NEWEST,
                Features.stateMachines().numbers(),
                AuditRecord.RETENTION_MILLIS_DEFAULT));
        awaitRemoval("former");
        assertThat(passing()).isZero();
    }

    private void write(Command command) {
        var written = new CompletableFuture<Object>();
        consul.member.write(command, written::complete);
        written.join();
    }

    private void awaitRemoval(String node) throws Exception {
        var nodes = consul.get("/v1/catalog/nodes");
        for (int i = 0; i < 3 && nodes.body().contains(node); i++) {
            String index = nodes.headers().firstValue("X-Consul-Index").orElseThrow();
            nodes = consul.get("/v1/catalog/nodes?wait=20s&index=" + index);
        }
        assertThat(nodes.body()).doesNotContain(node);
    }
}
