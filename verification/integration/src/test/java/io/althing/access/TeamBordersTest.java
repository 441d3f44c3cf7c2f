package io.althing.access;

import static io.althing.access.Client.BANK;
import static io.althing.access.Client.OTHER_TEAM;
import static io.althing.access.Client.SHOP_ADMIN;
import static io.althing.access.Client.VICTIM;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.kv.Bytes;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionOptions;
import io.althing.store.command.AuthChange;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The borders between teams that [NonInterferenceTest] cannot reach, because they need other
/// permissions than its teams have, a forwarding agent, or a chosen pair of names.
@Tag("extended")
@Timeout(180)
class TeamBordersTest {
    private static SecuredCluster cluster;
    private static Wires wires;

    @BeforeAll
    static void start() throws IOException {
        cluster = new SecuredCluster("--unsafe-no-fsync=true");
        wires = new Wires(cluster);
        try (Althing root = connect(VICTIM)) {
            root.teams().add("shop").await();
            root.teams().add("bank").await();
            for (Client each : List.of(SHOP_ADMIN, BANK)) {
                root.access().addUser(each.user, Client.PASSWORD).await();
                cluster.change(new AuthChange.GrantRole(each.user, each.role()));
            }
        }
        // The member registers its node for the first client of Consul.
        ok(VICTIM, "consul", "GET /v1/agent/self");
    }

    @AfterAll
    static void stop() throws IOException {
        wires.close();
        cluster.close();
    }

    private static Althing connect(Client client) {
        return cluster.members.connect(AlthingOptions.defaults().login(client.user, Client.PASSWORD));
    }

    private static Wire.Reply send(Client client, String protocol, String template) {
        String request = Wires.expand(template.replace('\'', '"'), Map.of());
        try {
            return wires.of(protocol, request).send(request, client);
        } catch (Exception e) {
            throw new AssertionError(request, e);
        }
    }

    private static String ok(Client client, String protocol, String request) {
        Wire.Reply reply = send(client, protocol, request);
        assertThat(reply.isOk()).as("%s: %s", request, reply.text()).isTrue();
        return reply.text();
    }

    private static String keyTransaction(int id) {
        return "{id:" + id + ",deadline_millis:"
                + (cluster.members.member(0).clusterClock().millis() + 100_000) + "}";
    }

    private static String lock(String id, String key) {
        return "KeyTransactions/Lock {transaction:" + id + ",key:<" + key + ">}";
    }

    private static String commit(String id, String snapshot, String write) {
        return "KeyTransactions/Commit {transaction:" + id + ",snapshot:" + snapshot + ",writes:[{" + write + "}]}";
    }

    private static String found(String pattern, String text) {
        Matcher value = Pattern.compile(pattern).matcher(text);
        assertThat(value.find()).as(text).isTrue();
        return value.group(1);
    }

    @Test
    void aTeamCanNeitherConfirmNorTakeTheIdOfATransactionOverKeys() {
        for (Client victim : List.of(BANK, VICTIM)) {
            String id = keyTransaction(victim.ordinal());
            assertThat(ok(victim, "native", lock(id, "bank/a"))).contains("granted");
            assertThat(ok(SHOP_ADMIN, "native", lock(id, "shop/a"))).contains("granted");
            assertThat(ok(SHOP_ADMIN, "native", "KeyTransactions/Rollback " + id))
                    .contains("ROLLED_BACK");
            ok(victim, "native", commit(id, "0", "key:<bank/a>"));
            assertThat(ok(victim, "native", "KeyTransactions/Rollback " + id)).contains("COMMITTED");

            String takenFirst = keyTransaction(100 + victim.ordinal());
            ok(SHOP_ADMIN, "native", lock(takenFirst, "shop/a"));
            assertThat(ok(victim, "native", lock(takenFirst, "bank/b" + victim)))
                    .contains("granted");
            ok(SHOP_ADMIN, "native", commit(takenFirst, "0", "key:<shop/a>"));
        }
    }

    @Test
    void aTeamCannotConfirmTheIdOfACommitAcrossClusters() {
        try (Althing root = connect(VICTIM)) {
            root.shards().admin().addCluster("first", List.of("127.0.0.1:" + cluster.clientPort()));
            root.shards().admin().move(Bytes.EMPTY, Bytes.EMPTY, "first", _ -> {});
        }
        String id = keyTransaction(200);
        String snapshot = found("\"timestamp\":\"(\\d+)", ok(VICTIM, "native", "Shards/Timestamp {}"));
        ok(
                VICTIM,
                "native",
                "Shards/Prewrite {transaction:" + id + ",snapshot:'" + snapshot
                        + "',primary_cluster:first,writes:[{key:<a>}]}");

        assertThat(ok(SHOP_ADMIN, "native", "KeyTransactions/Rollback " + id)).contains("ROLLED_BACK");

        String commit = found("\"timestamp\":\"(\\d+)", ok(VICTIM, "native", "Shards/Timestamp {}"));
        assertThat(ok(VICTIM, "native", "Shards/CommitPrimary {transaction:" + id + ",timestamp:'" + commit + "'}"))
                .contains("COMMITTED");
    }

    @Test
    void theDeletionOfAKeyIsAConflictOnlyWithinItsTeam() {
        // These keys have the same hash modulo 4,096.
        String twin = "shop/";
        for (int i = 0; (twin.hashCode() - "bank/gone".hashCode()) % 4_096 != 0 || twin.length() != 9; i++) {
            twin = "shop/" + Integer.toString(i, 36);
        }
        String snapshot = found("\"snapshot\":\"(\\d+)", ok(SHOP_ADMIN, "native", "KeyTransactions/Read {}"));
        ok(BANK, "native", commit(keyTransaction(300), "0", "key:<bank/gone>,delete:true"));

        ok(SHOP_ADMIN, "native", commit(keyTransaction(301), snapshot, "key:<" + twin + ">"));
        for (Client each : List.of(BANK, VICTIM)) {
            assertThat(send(each, "native", commit(keyTransaction(302), snapshot, "key:<bank/gone>"))
                            .text())
                    .contains("another write has changed");
        }
    }

    @Test
    void participantsAndRootKnowATransactionByTheRandomIdThatItsTeamHasChosen() {
        String id = "0f8fad5b-d9cb-469f-a165-70867728950e";
        for (Client client : List.of(SHOP_ADMIN, BANK)) {
            String team = client.user.substring(0, 4);
            List<String> called = new CopyOnWriteArrayList<>();
            try (Althing althing = connect(client)) {
                var transactions = althing.transactions().with(TransactionOptions.of(team));
                transactions.participate(team + "-worker", call -> {
                    called.add(call.transaction());
                    return Reply.done();
                });
                Saga saga = Saga.of(id).step(Branch.of("a", Target.worker(team + "-worker", "a")));

                assertThat(transactions.run(saga).await().isCommitted()).isTrue();
                assertThat(transactions.start(saga).await()).isEqualTo(id);
            }
            assertThat(called).containsOnly(id);
            assertThat(send(VICTIM, "native", "Transactions/Get {id:'" + id + "'}")
                            .text())
                    .contains(client == BANK ? "bank~~" + id + ", shop~~" + id : "\"application\":\"shop\"");
        }
        assertThat(ok(VICTIM, "native", "Transactions/Get {id:'bank~~" + id + "'}"))
                .contains("\"application\":\"bank\"");
    }

    private static String createSession(String node, String agentNode, Client agent) throws IOException {
        var headers =
                Map.of("X-Consul-Token", cluster.token(SHOP_ADMIN), "X-Althing-Agent-Token", cluster.token(agent));
        return SecuredCluster.http(
                        cluster.port("consul"),
                        "PUT",
                        "/v1/session/create" + (agentNode.isEmpty() ? "" : "?agent-node=" + agentNode),
                        headers,
                        "{\"Node\":\"" + node + "\",\"NodeChecks\":[\"disk\"]}")
                .text();
    }

    @Test
    void aTeamCreatesASessionOnASharedNodeOnlyThroughTheAgentOfThatNode() throws IOException {
        for (String node : List.of("other1", "other2")) {
            ok(
                    VICTIM,
                    "consul",
                    "PUT /v1/catalog/register {'Node':'" + node
                            + "','Address':'10.0.0.1','Check':{'Name':'disk','Status':'passing'}}");
        }
        String absent = createSession("other3", "", OTHER_TEAM);

        assertThat(absent).contains("403");
        assertThat(createSession("other1", "", OTHER_TEAM)).as("no agent").isEqualTo(absent);
        assertThat(createSession("other1", "other2", OTHER_TEAM))
                .as("the agent of another node")
                .isEqualTo(absent);
        assertThat(createSession("other1", "other1", SHOP_ADMIN))
                .as("an agent that may not write its node")
                .isEqualTo(absent);

        String id = found("\"ID\":\"([^\"]+)", createSession("other1", "other1", OTHER_TEAM));
        assertThat(ok(SHOP_ADMIN, "consul", "GET /v1/session/node/other1")).contains(id);
        assertThat(ok(BANK, "consul", "GET /v1/session/node/other1")).doesNotContain(id);
    }

    @Test
    void theListsOfAUserWithoutATeamDoNotShowThatATeamHasChangedItsData() {
        List<String> lists = List.of(
                "catalog/services", "catalog/nodes", "health/state/any", "health/service/other", "kv/?keys", "query");
        ok(OTHER_TEAM, "consul", "PUT /v1/kv/other a");
        List<String> before = lists.stream()
                .map(list -> ok(OTHER_TEAM, "consul", "GET /v1/" + list))
                .toList();

        ok(BANK, "consul", "PUT /v1/kv/bank/a a");
        ok(BANK, "consul", "POST /v1/query {'Name':'bank-a','Service':{'Service':'bank'}}");
        ok(
                BANK,
                "consul",
                "PUT /v1/catalog/register {'Node':'bank-a','Address':'10.0.0.2','Service':{'Service':'bank'}}");

        assertThat(lists.stream().map(list -> ok(OTHER_TEAM, "consul", "GET /v1/" + list)))
                .containsExactlyElementsOf(before);
    }

    @Test
    void theMetricsShowNoTeamTheNameOfAMigration() {
        ok(VICTIM, "native", "Migrations/Begin {name:secret,kind:zookeeper,prefix:'/legacy',source:a}");

        assertThat(ok(VICTIM, "native", "GET /metrics")).contains("name=\"secret\"");
        assertThat(ok(SHOP_ADMIN, "native", "GET /metrics")).doesNotContain("name=\"secret\"");
    }
}
