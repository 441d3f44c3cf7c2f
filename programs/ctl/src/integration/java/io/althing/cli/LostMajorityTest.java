package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.cli.terminal.JsonInput;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Diagnosis while authentication is on and a member has no majority. The tests are the phases of
/// one incident.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
class LostMajorityTest {
    private static final String STATUS = "/v3/maintenance/status";
    private static final String PUT = "{\"key\": \"aw==\", \"value\": \"dg==\"}";
    private static final String STALE_READ = "{\"key\": \"aw==\", \"serializable\": true}";

    private static HttpClient http;
    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        cluster = TestCluster.start(3, "--bcrypt-cost=4", "--election-timeout=500", "--heartbeat-interval=50");
        try (Althing anonymous = cluster.connect()) {
            anonymous.access().addUser("ann", "secret").await();
            anonymous.access().grantRole("ann", "root").await();
        }
        cluster.enableAuthentication("secret");
        // A login makes the member apply all earlier changes.
        token(0, "ann");
    }

    @AfterAll
    static void stop() {
        http.shutdownNow();
        cluster.close();
    }

    private static HttpResponse<String> post(int member, String path, String token, String body) {
        var request = HttpRequest.newBuilder(URI.create(cluster.url(member) + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body));
        if (!token.isEmpty()) {
            request.header("Authorization", token);
        }
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private static HttpResponse<String> login(int member, String user, String password) {
        return post(
                member,
                "/v3/auth/authenticate",
                "",
                "{\"name\": \"%s\", \"password\": \"%s\"}".formatted(user, password));
    }

    private static String token(int member, String user) {
        HttpResponse<String> response = login(member, user, "secret");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JsonInput.parse(response.body()).get("token").asText();
    }

    private static void awaitLeaderLoss(int member) {
        Polling.await(
                "the member has lost its leader",
                () -> cluster.server(member).context().diagnosisLogins().areOpen());
    }

    @Test
    @Order(1)
    void aUserThatTheMajorityHasDeletedCanOnlyDiagnoseTheMemberThatIsCutOff() {
        cluster.cut(0);
        try (Althing root = Althing.connect(
                cluster.urls().subList(1, 3), AlthingOptions.defaults().login("root", "secret"))) {
            cluster.leader();
            root.access().deleteUser("ann").await();
        }
        awaitLeaderLoss(0);

        String token = token(0, "ann");

        assertThat(post(0, STATUS, token, "{}").body()).contains("raftIndex");
        assertThat(login(0, "ann", "wrong").body()).contains("authentication failed");
        assertThat(post(0, STATUS, token.substring(0, token.length() - 5), "{}").statusCode())
                .isEqualTo(401);
        assertThat(post(0, STATUS, token.substring(token.indexOf('.') + 1), "{}")
                        .statusCode())
                .isEqualTo(401);
        assertThat(post(0, "/v3/kv/put", token, PUT).body()).contains("etcdserver: no leader");
        assertThat(post(0, "/v3/kv/range", token, STALE_READ).body()).contains("etcdserver: no leader");
        assertThat(post(0, "/v3/maintenance/snapshot", token, "{}").body()).contains("etcdserver: no leader");
        assertThat(post(0, "/althing/v1/locks/list", token, "{}").body()).contains("no leader");
        assertThat(post(1, STATUS, token, "{}").statusCode())
                .as("at a member with a leader")
                .isEqualTo(401);
        assertThat(login(1, "ann", "secret").body()).contains("authentication failed");

        String ofRoot = token(0, "root");
        cluster.heal(0);
        Polling.await(
                "the member has a leader", () -> cluster.member(0).status().leaderId() != 0);
        assertThat(post(0, "/v3/kv/put", ofRoot, PUT).body()).contains("invalid auth token");
        assertThat(login(0, "ann", "secret").body()).contains("authentication failed");
    }

    @Test
    @Order(2)
    void aSurvivorThatWasRestartedCanBeDiagnosed() {
        cluster.kill(1);
        cluster.kill(2);
        cluster.kill(0);
        cluster.restart(0);
        awaitLeaderLoss(0);
        CliRunner root = new CliRunner()
                .with("ALTHING_ENDPOINTS", cluster.url(0))
                .with("ALTHING_PASSWORD", "secret")
                .as("root");

        Ran status = root.run("endpoint", "status");
        Ran doctor = root.run("doctor");

        assertThat(status.out()).as(status.err()).contains("follower", "no leader");
        assertThat(doctor.code()).isEqualTo(1);
        assertThat(doctor.out())
                .as(doctor.err())
                .containsPattern("failed +answers +m1")
                .contains("only 1 of 3 voters", "the newest log is that of m0")
                .doesNotContain("althing/metrics")
                .doesNotContainPattern("answers +m0");
        assertThat(post(0, "/ui/cluster", "", "{}").body()).contains("user name is empty");
        assertThat(post(0, "/ui/cluster", token(0, "root"), "{}").body()).contains("\"members\"");
        assertThat(post(0, "/ui/attention", token(0, "root"), "{}").body()).contains("the newest log is that of m0");
    }
}
