package io.althing.protocol.consul.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.protocol.consul.ConsulFixture;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class BlockingQueryTest {
    private static final ConsulFixture CONSUL = new ConsulFixture();

    @AfterAll
    static void close() {
        CONSUL.close();
    }

    @Test
    void theLeaderIsAnAddress() throws Exception {
        assertThat(CONSUL.get("/v1/status/leader").body()).isEqualTo("\"peer:1\"");
    }

    @Test
    void theEndpointListsItsRoutes() {
        assertThat(CONSUL.protocol.httpEndpoints().getFirst().routes())
                .extracting(route -> route.method() + " " + route.pattern())
                .contains("GET /v1/status/leader", "DELETE /v1/kv/{*}")
                .doesNotHaveDuplicates();
    }

    @Test
    void wrongRequestsGetAnErrorThatSaysWhatIsWrong() throws Exception {
        HttpResponse<String> unknown = CONSUL.get("/v1/status/unknown");
        assertThat(unknown.statusCode()).isEqualTo(404);
        HttpResponse<String> wrongMethod = CONSUL.put("/v1/status/leader", "");
        assertThat(wrongMethod.statusCode()).isEqualTo(405);
        assertThat(wrongMethod.body()).isEqualTo("method PUT not allowed: use GET");
        HttpResponse<String> elsewhere = CONSUL.get("/v1/status/leader?dc=dc2");
        assertThat(elsewhere.statusCode()).isEqualTo(500);
        assertThat(elsewhere.body()).isEqualTo("No path to datacenter");
    }

    @Test
    void wrongParametersGetAnErrorThatSaysWhatIsWrong() throws Exception {
        String[][] wrong = {
            {"index=x", "Invalid index"},
            {"index=1&wait=soon", "Invalid wait time"},
            {"stale&consistent", "Cannot specify ?stale with ?consistent, conflicting semantics."},
            {"ns=other", "Invalid query parameter: \"ns\""},
            {"filter=Node%20==", "Failed to create boolean expression evaluator"},
            {"filter=Nodes==a", "Selector \"Nodes\" is not valid"}
        };
        for (String[] each : wrong) {
            HttpResponse<String> response = CONSUL.get("/v1/catalog/nodes?" + each[0]);
            assertThat(response.statusCode()).as(each[0]).isEqualTo(400);
            assertThat(response.body()).startsWith(each[1]);
        }
    }

    @Test
    void aMemberWithoutALeaderRespondsWithItsOwnState() throws Exception {
        CONSUL.member.trouble = Outcome.Reason.NO_LEADER;
        try {
            HttpResponse<String> current = CONSUL.get("/v1/catalog/nodes");
            assertThat(current.statusCode()).isEqualTo(500);
            assertThat(current.body()).isEqualTo("No cluster leader");
            assertThat(CONSUL.json("/v1/catalog/nodes?stale").getAsJsonArray()).hasSize(1);
        } finally {
            CONSUL.member.trouble = null;
        }
    }
}
