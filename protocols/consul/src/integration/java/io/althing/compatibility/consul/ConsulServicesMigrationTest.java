package io.althing.compatibility.consul;

import static io.althing.compatibility.consul.SecuredServer.MANAGEMENT;
import static org.assertj.core.api.Assertions.assertThat;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.health.HealthServicesRequest;
import com.ecwid.consul.v1.health.model.Check.CheckStatus;
import com.ecwid.consul.v1.health.model.HealthService;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrateCtl;
import io.althing.testkit.process.ForeignServer;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A migration of services between a real Consul, which has a server and an agent, and a cluster.
/// Instances are written as `PORT HEALTH`.
@Timeout(900)
@Tag("thorough")
class ConsulServicesMigrationTest {
    /// On a stalled machine, a copy may miss its short expiry time, and expire after the default of
    /// two minutes instead.
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private SecuredServer old;
    private SecuredServer here;
    private MigrateCtl ctl;
    private String follow;

    private static List<HealthService> instances(SecuredServer side) {
        return new ConsulClient("127.0.0.1", side.http())
                .getHealthServices(
                        "web",
                        HealthServicesRequest.newBuilder().setToken(MANAGEMENT).build())
                .getValue();
    }

    private static List<String> found(SecuredServer side) {
        return instances(side).stream()
                .map(each -> each.getService().getPort() + " "
                        + each.getChecks().stream()
                                .map(check -> check.getStatus())
                                .max(Comparator.naturalOrder())
                                .orElse(CheckStatus.PASSING)
                                .name()
                                .toLowerCase(Locale.ROOT))
                .sorted()
                .toList();
    }

    private static void await(SecuredServer side, String... expected) {
        if (!Polling.isTrueWithin(LIMIT, () -> found(side).equals(List.of(expected)))) {
            assertThat(found(side)).containsExactly(expected);
        }
    }

    private void awaitOnBothSides(String... expected) {
        await(old, expected);
        await(here, expected);
    }

    private static void register(SecuredServer side, int port) {
        side.ok(MANAGEMENT, """
                PUT agent/service/register {'Name':'web','ID':'web/%d','Address':'10.0.0.7','Port':%<d,
                'Tags':['b','a'],'Meta':{'zone':'z%<d'},'Weights':{'Passing':7,'Warning':2},
                'Check':{'CheckID':'c%<d','TTL':'1h','Status':'passing'}}""".formatted(port));
    }

    private static void deregister(SecuredServer side, int port) {
        side.ok(MANAGEMENT, "PUT agent/service/deregister/web/" + port);
    }

    private static ForeignServer agent(Path folder, List<Integer> ports, SecuredServer server) throws IOException {
        String serf = server.ok(MANAGEMENT, "GET agent/members").replaceAll("(?s).*\"Port\": ?(\\d+).*", "$1");
        String settings = """
                ports { http = %d, serf_lan = %d, dns = -1 }
                retry_join = ["127.0.0.1:%s"]
                retry_interval = "1s"
                disable_update_check = true
                acl { enabled = true, default_policy = "deny", tokens { agent = "%s" } }
                """.formatted(ports.get(0), ports.get(1), serf, MANAGEMENT);
        return ForeignServer.start(
                folder,
                ports.get(0),
                "consul",
                "agent",
                "-node=a1",
                "-bind=127.0.0.1",
                "-data-dir=" + folder.resolve("a1"),
                "-hcl",
                settings);
    }

    @Test
    void instancesAreFoundOnBothSidesUntilTheirOwnersOrTheFollowerAreGone(@TempDir Path folder) throws IOException {
        List<Integer> ports = FreePorts.take(2);
        try (var consul = SecuredServer.consul(folder);
                var agent = agent(folder, ports, consul);
                var cluster = TestCluster.inJvm(1).withProtocols("consul").startAll();
                var commands = new MigrateCtl(cluster, MANAGEMENT)) {
            old = consul;
            here = new SecuredServer(cluster.protocolPort(0, "consul"), 0, cluster);
            ctl = commands;
            var atAgent = new SecuredServer(ports.getFirst(), 0, agent);
            Polling.await(
                    "the agent has joined",
                    LIMIT,
                    () -> atAgent.send(MANAGEMENT, "GET health/node/a1").body().contains("serfHealth"));
            String from = "consul-services --from 127.0.0.1:" + atAgent.http() + ",127.0.0.1:" + old.http();
            follow = "follow " + from + " --interval 50";

            register(old, 1);
            register(here, 2);
            old.ok(MANAGEMENT, "PUT agent/service/register {'Name':'mesh','Kind':'mesh-gateway','Port':9}");
            await(old, "1 passing");
            assertThat(ctl.run(0, "check " + from))
                    .contains("to the cluster (1: web at 10.0.0.7:1)", "to Consul (1: web at 10.0.0.7:2)", "mesh");
            assertThat(ctl.run(1, "check consul-services --from 127.0.0.1:" + here.http()))
                    .contains("belongs to Althing");

            MigrateCtl.Running follower = copiesFollowTheirOriginals();
            follower = copiesSurviveARestartAndAFailover(follower, agent);
            follower = copiesFailWithoutAFollower(follower);
            switchRollBackAndFinish(follower);
        }
    }

    private MigrateCtl.Running copiesFollowTheirOriginals() {
        MigrateCtl.Running follower = ctl.start(follow).awaitOutput("phase: following");
        awaitOnBothSides("1 passing", "2 passing");
        for (SecuredServer side : List.of(old, here)) {
            assertThat(instances(side)).allSatisfy(each -> {
                assertThat(each.getService().getTags()).containsExactly("b", "a");
                assertThat(each.getService().getAddress()).isEqualTo("10.0.0.7");
                assertThat(each.getService().getMeta())
                        .containsEntry("zone", "z" + each.getService().getPort());
            });
            assertThat(side.ok(MANAGEMENT, "GET health/service/web").replaceAll("\\s", ""))
                    .containsPattern("(\"Passing\":7,\"Warning\":2.*){2}");
        }
        old.ok(MANAGEMENT, "PUT agent/check/warn/c1");
        here.ok(MANAGEMENT, "PUT agent/check/fail/c2");
        awaitOnBothSides("1 warning", "2 critical");
        old.ok(MANAGEMENT, "PUT agent/check/pass/c1");
        here.ok(MANAGEMENT, "PUT agent/check/pass/c2");
        awaitOnBothSides("1 passing", "2 passing");

        // The third instance moves, and is registered on both sides for a while.
        register(old, 3);
        await(here, "1 passing", "2 passing", "3 passing");
        register(here, 3);
        awaitOnBothSides("1 passing", "2 passing", "3 passing");
        deregister(old, 3);
        awaitOnBothSides("1 passing", "2 passing", "3 passing");
        deregister(here, 3);
        awaitOnBothSides("1 passing", "2 passing");
        assertThat(ctl.run(0, "verify consul-services")).contains("all 2 instances");
        return follower;
    }

    private MigrateCtl.Running copiesSurviveARestartAndAFailover(MigrateCtl.Running first, ForeignServer agent) {
        first.kill();
        assertThat(found(old)).isEqualTo(found(here)).containsExactly("1 passing", "2 passing");
        register(old, 4);
        await(old, "1 passing", "2 passing", "4 passing");
        assertThat(ctl.run(1, "verify consul-services --settle 0"))
                .contains("web at 10.0.0.7:4, in the cluster: the copy is missing");
        MigrateCtl.Running second = ctl.start(follow);
        await(here, "1 passing", "2 passing", "4 passing");
        deregister(old, 4);
        awaitOnBothSides("1 passing", "2 passing");

        assertThat(instances(old)).extracting(each -> each.getNode().getNode()).contains("a1");
        agent.close();
        Polling.await(
                "the copy has moved to the next agent",
                LIMIT,
                () -> instances(old).stream()
                        .map(each -> each.getNode().getNode())
                        .toList()
                        .equals(List.of("m0", "m0")));
        awaitOnBothSides("1 passing", "2 passing");
        follow = "follow consul-services --from 127.0.0.1:" + old.http() + " --replace --interval 50";
        return second;
    }

    private MigrateCtl.Running copiesFailWithoutAFollower(MigrateCtl.Running before) {
        MigrateCtl.Running brief = ctl.start(follow + " --keep 1");
        assertThat(before.awaitExit(1)).contains("has taken over");
        // A follower writes the cluster first, so both sides have the short time when Consul shows it.
        Polling.await(
                "the copies are written again",
                LIMIT,
                () -> old.ok(MANAGEMENT, "GET health/service/web").contains("Fails 1 s after"));
        brief.kill();
        await(old, "1 passing", "2 critical");
        await(here, "2 passing");
        MigrateCtl.Running next = ctl.start(follow);
        awaitOnBothSides("1 passing", "2 passing");
        return next;
    }

    private void switchRollBackAndFinish(MigrateCtl.Running follower) {
        assertThat(ctl.run(1, "switch")).contains("only in the source: web at 10.0.0.7:1");
        assertThat(ctl.run(0, "status")).contains("1 only in the source, 0 on both sides, 1 only in the cluster");
        register(here, 1);
        deregister(old, 1);
        assertThat(ctl.run(0, "switch")).contains("switched");

        register(old, 5);
        awaitOnBothSides("1 passing", "2 passing", "5 passing");
        Polling.await(
                "the instance is reported", LIMIT, () -> ctl.run(0, "status").contains("10.0.0.7:5: registered"));
        assertThat(ctl.run(1, "finish")).contains("registered only in the source");
        assertThat(ctl.run(0, "rollback")).contains("rolled back");
        assertThat(ctl.run(1, "finish")).contains("has not switched");
        ctl.run(0, "finish --force");
        assertThat(follower.awaitExit(0)).contains("its copies are removed");
        await(old, "5 passing");
        await(here, "1 passing", "2 passing");
    }
}
