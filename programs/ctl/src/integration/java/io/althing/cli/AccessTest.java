package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.testkit.TestCluster;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/// Sets up users and roles until the cluster requires a login.
class AccessTest {
    private static void assertDone(Ran ran) {
        assertThat(ran.code()).as(ran.err()).isZero();
    }

    @Test
    void anOperatorAdmitsClientsWithoutALoginToOneProtocol() {
        try (TestCluster cluster = TestCluster.start(1, "--bcrypt-cost=4")) {
            CliRunner anonymous = CliRunner.of(cluster);
            CliRunner root = CliRunner.of(cluster).as("root").with("ALTHING_PASSWORD", "r00t");
            assertDone(anonymous.run("user", "add", "root:r00t"));
            assertDone(anonymous.run("user", "grant-role", "root", "root"));
            assertThat(anonymous.run("auth", "allow-anonymous", "etcd", "open").err())
                    .contains("ctl role add open");
            assertDone(anonymous.run("role", "add", "open"));
            assertDone(anonymous.run("role", "grant-permission", "open", "readwrite", "open/", "--prefix"));
            assertDone(anonymous.run("auth", "allow-anonymous", "etcd", "open"));

            assertThat(anonymous.run("auth", "enable").err())
                    .containsPattern("refused by: .*native")
                    .contains("anonymous@PROTOCOL in: etcd", "ctl auth allow-anonymous PROTOCOL ROLE");
            assertDone(anonymous.run("put", "open/a", "1"));
            assertThat(anonymous.run("put", "closed/a", "1").err()).contains("--user");
            assertThat(anonymous.run("lock", "list").err()).contains("--user");
            assertThat(anonymous.run("auth", "status", "-o", "json").out())
                    .contains("\"etcd\":\"roles\"", "\"native\":\"none\"");

            assertDone(root.run("auth", "allow-anonymous", "etcd", "root"));
            assertThat(root.run("doctor").out()).contains("have all permissions in: etcd");
            var misspelt = root.run("auth", "allow-anonymous", "ectd", "open");
            assertThat(misspelt.code()).isEqualTo(2);
            assertThat(misspelt.err()).contains("there is no protocol ectd", "zookeeper");
            assertThat(root.run("user", "list").out()).doesNotContain("ectd");
            assertDone(root.run("auth", "allow-anonymous", "seata", "open"));
            assertDone(root.run("auth", "deny-anonymous", "etcd"));
            assertThat(anonymous.run("get", "open/a").err()).contains("--user");
            assertThat(root.run("audit").out()).containsPattern("user.delete.*anonymous@etcd");
        }
    }

    @Test
    void anOperatorSetsUpAccessWithoutAPasswordOnTheCommandLine() {
        // Password hashing at the default cost would take most of this test's time.
        try (TestCluster cluster = TestCluster.start(1, "--bcrypt-cost=4")) {
            CliRunner cliRunner = CliRunner.of(cluster);
            assertThat(cliRunner.run("auth", "status").out()).startsWith("Authentication Status: false\n");
            assertDone(cliRunner.typing("r00t").run("user", "add", "root"));
            assertThat(cliRunner.questions())
                    .containsExactly("Password of root: ", "Type password of root again for confirmation: ");
            assertDone(cliRunner.run("role", "add", "root"));
            assertDone(cliRunner.run("user", "grant-role", "root", "root"));
            assertDone(cliRunner.run("role", "add", "reader"));
            assertDone(cliRunner.run("role", "grant-permission", "reader", "read", "orders/", "--prefix"));
            assertDone(cliRunner.run("role", "grant-permission", "reader", "readwrite", "a", "c"));
            assertDone(cliRunner
                    .piping("hers\n".getBytes(StandardCharsets.UTF_8))
                    .run("user", "add", "ann", "--interactive=false"));
            assertDone(cliRunner.run("user", "grant-role", "ann", "reader"));
            assertDone(cliRunner.run("user", "add", "cert", "--no-password"));
            assertThat(cliRunner.run("user", "list").lines()).containsExactly("ann", "cert", "root");
            assertThat(cliRunner.run("user", "list", "-o", "json").lines()).contains("{\"user\":\"ann\"}");
            assertThat(cliRunner.run("user", "get", "ann").out()).isEqualTo("User: ann\nRoles: reader\n");
            assertThat(cliRunner.run("role", "get", "reader").out())
                    .contains("readwrite  from a to before c", "read       orders/* (prefix orders/)");
            assertThat(cliRunner
                            .run("user", "get", "ann", "--detail", "-o", "json")
                            .out())
                    .contains("{\"may\":\"read\",\"key\":\"orders/\",\"rangeEnd\":\"orders0\",\"features\":[]}");

            assertThat(cliRunner.run("auth", "enable").out()).isEqualTo("Authentication Enabled\n");
            Ran anonymous = cliRunner.run("put", "b", "1");
            assertThat(anonymous.code()).isEqualTo(1);
            assertThat(anonymous.err()).contains("--user");
            cliRunner.with("ALTHING_PASSWORD", "hers");
            assertDone(cliRunner.run("put", "b", "1", "--user", "ann"));
            assertThat(cliRunner.run("put", "orders/1", "x", "--user", "ann").err())
                    .contains("permission denied");
            cliRunner.with("ALTHING_PASSWORD", "r00t");
            assertDone(cliRunner.run("role", "revoke-permission", "reader", "a", "c", "--user", "root"));
            assertDone(cliRunner.typing("new").run("user", "passwd", "ann", "--user", "root"));
            cliRunner.with("ALTHING_PASSWORD", "new");
            assertThat(cliRunner.run("put", "b", "2", "--user", "ann").err()).contains("permission denied");
            cliRunner.with("ALTHING_PASSWORD", "r00t");
            assertDone(cliRunner.run("user", "revoke-role", "ann", "reader", "--user", "root"));
            assertThat(cliRunner.run("auth", "status", "-o", "json").out()).startsWith("{\"enabled\":true,");

            CliRunner script = CliRunner.of(cluster).with("ALTHING_PASSWORD", "r00t");
            for (String[] destroys : new String[][] {
                {"user", "delete", "ann", "--user", "root"},
                {"role", "delete", "reader", "--user", "root"},
                {"auth", "disable", "--user", "root"}
            }) {
                Ran unsure = script.run(destroys);
                assertThat(unsure.code()).as(destroys[0] + destroys[1]).isEqualTo(2);
                assertThat(unsure.err()).contains("--yes");
                String[] sure = Arrays.copyOf(destroys, destroys.length + 1);
                sure[destroys.length] = "--yes";
                assertDone(script.run(sure));
            }
            assertThat(cliRunner.run("user", "list").lines()).containsExactly("cert", "root");
            assertThat(cliRunner.run("role", "list").lines()).containsExactly("root");
        }
    }

    @Test
    void anUncheckedPasswordIsReported() {
        try (TestCluster cluster = TestCluster.start(1)) {
            Ran ran = CliRunner.of(cluster).run("put", "k", "v", "--user", "root:wrong");
            assertThat(ran.code()).isZero();
            assertThat(ran.err())
                    .isEqualTo("althing: authentication is disabled: the user root and the password were not checked,"
                            + " and every client has all permissions\n");
        }
    }

    @Test
    void invalidArgumentsAreRefused() {
        try (TestCluster cluster = TestCluster.start(1, "--bcrypt-cost=4")) {
            CliRunner cliRunner = CliRunner.of(cluster);
            assertThat(cliRunner.run("user", "add", "ann").code())
                    .as("no terminal for a confirmation")
                    .isEqualTo(2);
            assertThat(cliRunner.run("user", "add", "ann:x", "--no-password").code())
                    .isEqualTo(2);
            assertThat(cliRunner.typing("").run("user", "add", "ann").err()).contains("--no-password");
            assertThat(cliRunner.run("user", "get", "ann").err()).contains("user name not found");
            assertThat(cliRunner
                            .run("role", "grant-permission", "r", "eat", "k")
                            .code())
                    .isEqualTo(2);
            assertThat(cliRunner
                            .run("role", "grant-permission", "r", "read", "k", "z", "--prefix")
                            .code())
                    .isEqualTo(2);
            assertThat(cliRunner.run("auth", "enable").err()).contains("root user does not exist");
        }
    }
}
