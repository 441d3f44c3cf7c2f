package io.althing.compatibility.tasks.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.AccessDeniedException;
import io.althing.server.CtlRunner;
import io.althing.tasks.cluster.ClusterConnector;
import io.althing.tasks.control.ControlStore;
import io.althing.tasks.control.ControlView;
import io.althing.tasks.control.ControlView.Phase;
import io.althing.tasks.control.ProcessReport;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Two teams use the same names for tasks and actors, and neither sees or disturbs the other. The
/// test plays their nodes and drivers.
class TeamPoolsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Map<String, Double> CPU = Map.of("CPU", 1.0);

    private static TestCluster cluster;

    @BeforeAll
    static void addTeams() {
        cluster = TestCluster.start(1, "--bcrypt-cost=4").enableAuthentication("secret");
        for (String team : List.of("shop", "bank")) {
            ctl("root", "team add " + team);
            ctl("root", "user add " + team + ":secret");
            ctl("root", "user grant-role " + team + " " + team + ":writer");
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String ctl(String user, String command) {
        return new CtlRunner()
                .run(List.of((command + " --endpoints " + cluster.url(0) + " --user " + user + ":secret").split(" ")));
    }

    private static ControlStore join(String user, String pool) {
        return new ClusterConnector()
                .connect(
                        cluster.endpoint(0).toString(),
                        Map.of("ALTHING_TASKS_USER", user + ":secret", "ALTHING_TASKS_POOL", pool));
    }

    private static void offer(ControlStore store, String id) {
        store.registerNode(new ControlView.Node(id, id, "192.0.2.1:7000/a", "", Map.of("CPU", 8.0), Map.of()));
    }

    private static ControlView.ActorSpec actor(String id, int job, String name, String group) {
        return new ControlView.ActorSpec(
                id, job, "app", name, "Counter", false, "", "", new ControlView.Demand(CPU, group, -1), 0, 0, -1);
    }

    /// Starts a job with a named group and a named actor, whose ids begin with `prefix`.
    private static int startJob(ControlStore store, String prefix) {
        int job = store.startJob("app", List.of(), Map.of()).id();
        store.createGroup(new ControlView.GroupSpec(prefix + "-group", job, "app", "pair", "PACK", List.of(CPU)));
        store.createActor(actor(prefix + "-actor", job, "counter", ""), new byte[] {1});
        return job;
    }

    private static ControlView.Actor await(ControlStore store, String actor, Phase phase) {
        Polling.await(
                actor + " is " + phase,
                LIMIT,
                () -> store.view(0, 0).actor(actor).orElseThrow().phase() == phase);
        return store.view(0, 0).actor(actor).orElseThrow();
    }

    @Test
    void aTeamRunsOnlyOnItsOwnNodesAndCannotReachTheOtherTeam() {
        try (ControlStore shop = join("shop", "");
                ControlStore bank = join("bank", "")) {
            offer(shop, "shop-node");
            int bankJob = startJob(bank, "bank");
            int shopJob = startJob(shop, "shop");
            long incarnation = await(shop, "shop-actor", Phase.STARTING).incarnation();

            // The oldest are placed first, so the placement has passed over those of the bank.
            ControlView view = bank.view(0, 0);
            assertThat(view.actor("bank-actor").orElseThrow().phase()).isEqualTo(Phase.PENDING);
            assertThat(view.toString()).contains("bank-group").doesNotContain("shop");
            assertThat(view.job(shopJob)).isEmpty();
            assertThat(bank.secret()).isNotEqualTo(shop.secret());
            assertThat(bank.creation("shop-actor")).isEmpty();

            bank.actorStarted("shop-actor", incarnation, "192.0.2.9:1/forged");
            bank.actorStopped("shop-actor", 0, false, "forged");
            bank.removeGroup("shop-group");
            assertThatThrownBy(() -> bank.createActor(actor("bank-spy", shopJob, "", ""), new byte[0]))
                    .hasMessageContaining("has ended");
            assertThatThrownBy(() -> bank.createActor(actor("shop-actor", bankJob, "", ""), new byte[0]))
                    .hasMessageContaining("could be that of another team");
            bank.createActor(actor("bank-guest", bankJob, "", "shop-group"), new byte[0]);
            assertThat(await(bank, "bank-guest", Phase.DEAD).incarnation()).isZero();
            assertThat(shop.view(0, 0).actor("shop-actor").orElseThrow().phase())
                    .isEqualTo(Phase.STARTING);
            assertThat(ctl("root", "tasks groups --pool shop")).containsPattern("PLACED +shop-node");

            offer(bank, "bank-node");
            assertThat(await(bank, "bank-actor", Phase.STARTING).node()).isEqualTo("bank-node");
            checkReports(shop, shopJob);
        }
    }

    private static void checkReports(ControlStore shop, int job) {
        var call = new ProcessReport.TaskEvent("7", "Shop.price", "", "FINISHED", "worker", 1, 2, 1, "", "");
        Polling.await("the member has the report", LIMIT, () -> {
            shop.report(new ProcessReport(job, "driver", 1, 0, 0, 0, 0, List.of(call), List.of()));
            return ctl("shop", "tasks").contains("Shop.price");
        });
        try (Althing bank = cluster.connect(AlthingOptions.defaults().login("bank", "secret"))) {
            assertThat(bank.taskAdmin().activity(job, 10).await().calls()).isEmpty();
            var foreign = bank.taskAdmin().inPool("shop");
            assertThatThrownBy(() -> foreign.activity(0, 10).await()).isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> foreign.state().await()).isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> foreign.kill("shop-actor", "").await()).isInstanceOf(AccessDeniedException.class);
        }
    }

    @Test
    void onlyRootSharesAPool() {
        for (String pool : List.of("default", "bank", "bank-gpu")) {
            assertThatThrownBy(() -> join("shop", pool)).hasMessageContaining("task-workers/POOL");
        }
        ctl("root", "role grant-permission shop:writer readwrite task-workers/bank-gpu");

        try (ControlStore bank = join("bank", "bank-gpu");
                ControlStore shop = join("shop", "bank-gpu")) {
            offer(bank, "bank-gpu-node");
            startJob(shop, "bank-shared");
            assertThat(await(shop, "bank-shared-actor", Phase.STARTING).node()).isEqualTo("bank-gpu-node");
            assertThat(shop.secret()).isEqualTo(bank.secret());
        }
    }
}
