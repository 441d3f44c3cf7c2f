package io.althing.compatibility.consul;

import static io.althing.compatibility.consul.SecuredServer.MANAGEMENT;
import static io.althing.compatibility.consul.SecuredServer.ROOT;
import static io.althing.compatibility.consul.SecuredServer.field;
import static io.althing.compatibility.consul.SecuredServer.policy;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.althing.agent.AgentProcess;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ForeignServer;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Consul as it is secured and installed: its command line, Vault, and an agent with files.
class SecuredClusterTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static SecuredServer member;

    @TempDir
    Path folder;

    @BeforeAll
    static void start() throws IOException {
        member = SecuredServer.member();
        assertThat(member.send("", "PUT acl/bootstrap").statusCode()).isEqualTo(403);
        member.bootstrapped();
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private static int status(String token, String request) {
        return member.send(token, request).statusCode();
    }

    private static boolean hasUser(String token) {
        return member.cluster().member(0).store().auth().user("consul-token@" + field(token, "AccessorID")) != null;
    }

    @Test
    void anOpenBootstrapWorksOnce() throws IOException {
        try (var open = SecuredServer.member("--consul-open-bootstrap")) {
            open.ok(field(open.ok("", "PUT acl/bootstrap"), "SecretID"), "PUT kv/a 1");
            assertThat(open.send("", "PUT acl/bootstrap").body()).contains("no longer allowed");
        }
    }

    @Test
    void aTokenFollowsItsPoliciesUntilItIsDeleted() {
        String id = field(
                member.ok(
                        MANAGEMENT,
                        policy("shop", "key_prefix 'shop/' { policy = 'write' } service 'Shop' { policy = 'write' }")),
                "ID");
        member.ok(MANAGEMENT, "PUT acl/role {'Name':'shop','Policies':[{'Name':'shop'}]}");
        String token = member.ok(MANAGEMENT, "PUT acl/token {'Roles':[{'Name':'shop'}]}");
        String secret = field(token, "SecretID");
        member.ok(secret, "PUT kv/shop/a 1");
        member.ok(secret, "PUT agent/service/register {'Name':'Shop'}");
        assertThat(Stream.of("PUT kv/other 1", "GET acl/tokens", "PUT acl/token {}")
                        .map(each -> status(secret, each)))
                .containsOnly(403);
        assertThat(status(field(token, "AccessorID"), "GET kv/shop/a")).isEqualTo(403);
        assertThat(member.ok(MANAGEMENT, "GET acl/tokens")).doesNotContain(secret);

        member.ok(
                MANAGEMENT,
                policy("shop", "key_prefix 'shop/' { policy = 'read' }").replace("acl/policy", "acl/policy/" + id));
        member.ok(secret, "GET kv/shop/a");
        assertThat(status(secret, "PUT kv/shop/a 2")).isEqualTo(403);

        member.ok(MANAGEMENT, "DELETE acl/token/" + field(token, "AccessorID"));
        assertThat(member.send(secret, "GET kv/shop/a").body()).isEqualTo("ACL not found");
        assertThat(hasUser(token)).isFalse();
    }

    @Test
    void anExpiredTokenIsRefusedAndItsUserIsDeleted() {
        String token =
                member.ok(MANAGEMENT, "PUT acl/token {'ExpirationTTL':'1h','Policies':[{'Name':'global-management'}]}");
        String secret = new UUID(7, 7).toString();
        member.send(
                MANAGEMENT,
                "PUT acl/token {'AccessorID':'%s','SecretID':'%s','ExpirationTTL':'700ms'}"
                        .formatted(new UUID(8, 8), secret));
        Polling.await("the user is deleted", LIMIT, () -> !hasUser("{AccessorID:'" + new UUID(8, 8) + "'}"));
        assertThat(status(secret, "GET acl/token/self")).isEqualTo(403);
        member.ok(field(token, "SecretID"), "PUT kv/a 1");
        assertThat(hasUser(token)).isTrue();
    }

    @Test
    void aMisspeltRuleAndAnAuthMethodAreRefused() {
        assertThat(member.send(ROOT, policy("typo", "keys_prefix '' { policy = 'deny' }"))
                        .body())
                .contains("no rules for keys_prefix");
        assertThat(status(ROOT, "PUT acl/auth-method {}")).isEqualTo(501);
    }

    @Test
    void consulsCommandLineManagesAcls() throws IOException {
        member.command(
                folder, "acl", "policy", "create", "-name", "cli", "-rules", "key \"cli\" { policy = \"write\" }");
        member.command(folder, "acl", "role", "create", "-name", "cli", "-policy-name", "cli");
        String created = member.command(folder, "acl", "token", "create", "-service-identity", "cli");
        String secret = created.replaceAll("(?s).*SecretID: +(\\S+).*", "$1");
        assertThat(status(secret, "PUT kv/cli 1")).isEqualTo(403);
        member.command(
                folder,
                "acl",
                "token",
                "update",
                "-id",
                created.replaceAll("(?s).*AccessorID: +(\\S+).*", "$1"),
                "-role-name",
                "cli");
        member.ok(secret, "PUT kv/cli 1");
        assertThat(member.command(folder, "acl", "token", "list")).contains("Anonymous Token", "Bootstrap Token");
    }

    @Test
    void vaultIssuesAndRevokesTokens() throws IOException {
        int port = FreePorts.take(1).getFirst();
        try (var vault = new SecuredServer(
                port,
                0,
                ForeignServer.start(
                        folder,
                        port,
                        "vault",
                        "server",
                        "-dev",
                        "-dev-root-token-id=vault",
                        "-dev-listen-address=127.0.0.1:" + port))) {
            member.ok(MANAGEMENT, policy("issued", "key_prefix 'issued/' { policy = 'write' }"));
            Polling.await(
                    "Vault mounts the engine",
                    LIMIT,
                    () -> vault.send("vault", "POST sys/mounts/consul {'type':'consul'}")
                                    .statusCode()
                            == 204);
            vault.send(
                    "vault",
                    "POST consul/config/access {'address':'127.0.0.1:%d','token':'%s'}"
                            .formatted(member.http(), MANAGEMENT));
            vault.send(
                    "vault",
                    "POST consul/roles/app {'consul_policies':'issued','service_identities':'app',"
                            + "'node_identities':'n1:dc1'}");
            String lease = vault.ok("vault", "GET consul/creds/app");
            String secret = lease.replaceAll("(?s).*\"token\":\"([^\"]+).*", "$1");
            member.ok(secret, "PUT kv/issued/a 1");
            member.ok(secret, "PUT agent/service/register {'Name':'app'}");
            assertThat(status(secret, "PUT kv/other 1")).isEqualTo(403);

            vault.send("vault", "PUT sys/leases/revoke {'sync':true,'lease_id':'" + field(lease, "lease_id") + "'}");
            assertThat(status(secret, "PUT kv/issued/a 2")).isEqualTo(403);
        }
    }

    @Test
    void metricsHaveConsulsNames() {
        assertThat(member.ok(MANAGEMENT, "GET agent/metrics?format=prometheus"))
                .contains(
                        "consul_autopilot_healthy 1\n",
                        "consul_server_isLeader 1\n",
                        "consul_state_nodes{datacenter=\"dc1\"} ")
                .containsPattern("consul_raft_commitTime_count [1-9]");
        assertThat(member.ok(MANAGEMENT, "GET agent/metrics")).contains("consul.raft.apply");
    }

    @Test
    void anAgentFollowsItsFiles() throws IOException {
        Path files = Files.createDirectory(folder.resolve("consul.d"));
        Files.writeString(files.resolve("consul.hcl"), "datacenter = \"dc1\"\nretry_join = [\"a\",]");
        Files.writeString(files.resolve("web.hcl"), """
                service {
                  name = "front" # a comment
                  port = 80
                  meta { version = "${none}" }
                  check { id = "alive", ttl = "1h" }
                  check = { id = "ready", name = "Ready", ttl = "1h" }
                }
                """);
        Files.writeString(files.resolve("more.json"), """
                {"services": [{"name": "cache", "port": 6379}],
                 "check": {"id": "own", "name": "Own", "service_id": "front", "ttl": "1h"}}
                """);
        try (var agent = agent(files)) {
            Polling.await("all is registered", LIMIT, () -> registered().equals("alive cache front own ready"));
            assertThat(agent.ok(MANAGEMENT, "GET agent/service/front")).contains("${none}");

            Files.writeString(files.resolve("web.hcl"), "service {\n name = front }");
            member.ok(MANAGEMENT, policy("host", "agent 'host' { policy = 'read' }"));
            String reader = field(member.ok(MANAGEMENT, "PUT acl/token {'Policies':[{'Name':'host'}]}"), "SecretID");
            for (String token : List.of("", "unknown", reader)) {
                assertThat(agent.send(token, "PUT agent/reload").statusCode()).isEqualTo(403);
            }
            assertThat(agent.send(MANAGEMENT, "PUT agent/reload").body()).contains("web.hcl: line 2");
            assertThat(registered()).isEqualTo("alive cache front own ready");

            Files.writeString(files.resolve("web.hcl"), "service { name = \"front\" }");
            Polling.await("the change is noticed", LIMIT, () -> registered().equals("cache front own"));
        }
        Files.delete(files.resolve("more.json"));
        try (var agent = agent(files)) {
            agent.ok(MANAGEMENT, "PUT agent/reload");
            assertThat(registered()).isEqualTo("front");
        }
    }

    private SecuredServer agent(Path files) throws IOException {
        List<Integer> ports = FreePorts.take(3);
        return new SecuredServer(
                ports.get(0),
                ports.get(1),
                AgentProcess.start(
                        List.of(
                                "--server=127.0.0.1:" + member.http(),
                                "--node=host",
                                "--config-dir=" + files,
                                "--data-dir=" + folder.resolve("data"),
                                "--http=127.0.0.1:" + ports.get(0),
                                "--dns=127.0.0.1:" + ports.get(1),
                                "--gossip=127.0.0.1:" + ports.get(2)),
                        Map.of("ALTHING_AGENT_TOKEN", MANAGEMENT)));
    }

    private static String registered() {
        return Stream.of("services", "checks")
                .map(kind -> member.ok(MANAGEMENT, "GET agent/" + kind + "?agent-node=host"))
                .flatMap(json -> JsonParser.parseString(json).getAsJsonObject().keySet().stream())
                .sorted()
                .collect(Collectors.joining(" "));
    }
}
