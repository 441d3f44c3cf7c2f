package io.althing.acceptance.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.Etcdctl;
import io.althing.testkit.MemberPages;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Access control, quotas and leadership through etcd's command line.
class EtcdctlAccessTest {
    private static final String DENIED = "Error: etcdserver: permission denied\n";
    private static final String FULL = "Error: etcdserver: mvcc: database space exceeded\n";

    @BeforeEach
    void assumeEtcdctl() {
        Etcdctl.assumeInstalled();
    }

    @Test
    void rolesLimitUsers() throws IOException {
        try (TestCluster cluster = TestCluster.start(1, "--bcrypt-cost", "4")) {
            Etcdctl etcdctl = new Etcdctl(cluster);
            addUsers(etcdctl);
            assertThat(etcdctl.run("get", "a/x")).endsWith("Error: etcdserver: user name is empty\n");
            assertThat(etcdctl.run("--user", "ann:guess", "get", "a/x"))
                    .endsWith("Error: etcdserver: authentication failed, invalid user ID or password\n");
            assertThat(etcdctl.run("--user", "root:secret", "put", "a/x", "1")).isEqualTo("OK\n");
            assertThat(etcdctl.run("--user", "ann:hers", "get", "--prefix", "a/"))
                    .isEqualTo("a/x\n1\n");
            assertThat(etcdctl.run("--user", "ann:hers", "get", "--from-key", "a/"))
                    .endsWith(DENIED);
            assertThat(etcdctl.run("--user", "ann:hers", "put", "a/x", "2")).endsWith(DENIED);
            assertThat(etcdctl.run("--user", "ann:hers", "user", "list")).endsWith(DENIED);
            assertThat(etcdctl.run("--user", "ann:hers", "defrag")).contains("permission denied");
            assertThat(etcdctl.run("--user", "root:secret", "role", "get", "reader"))
                    .isEqualTo("Role reader\nKV Read:\n\t[a/, a0) (prefix a/)\nKV Write:\n");

            assertThat(etcdctl.run("--user", "root:secret", "auth", "disable")).isEqualTo("Authentication Disabled\n");
            assertThat(etcdctl.run("put", "a/x", "3")).isEqualTo("OK\n");
        }
    }

    private static void addUsers(Etcdctl etcdctl) throws IOException {
        assertThat(etcdctl.run("user", "add", "root:secret")).isEqualTo("User root created\n");
        assertThat(etcdctl.run("user", "grant-role", "root", "root")).isEqualTo("Role root is granted to user root\n");
        assertThat(etcdctl.run("user", "add", "ann:hers")).isEqualTo("User ann created\n");
        assertThat(etcdctl.run("user", "add", "ann:hers")).endsWith("Error: etcdserver: user name already exists\n");
        assertThat(etcdctl.run("role", "add", "reader")).isEqualTo("Role reader created\n");
        assertThat(etcdctl.run("role", "grant-permission", "reader", "read", "--prefix=true", "a/"))
                .isEqualTo("Role reader updated\n");
        assertThat(etcdctl.run("user", "grant-role", "ann", "reader"))
                .isEqualTo("Role reader is granted to user ann\n");
        assertThat(etcdctl.run("auth", "enable")).isEqualTo("Authentication Enabled\n");
    }

    @Test
    void afterAFullQuotaDeletingAndCompactingAllowsWrites() throws IOException {
        try (TestCluster cluster = TestCluster.start(3, "--quota-backend-bytes=32000")) {
            Etcdctl etcdctl = new Etcdctl(cluster);
            String big = "x".repeat(15_000);
            assertThat(etcdctl.run("put", "a", big)).isEqualTo("OK\n");
            assertThat(etcdctl.run("put", "b", big)).isEqualTo("OK\n");
            assertThat(etcdctl.run("put", "c", big)).endsWith(FULL);
            assertThat(etcdctl.run("put", "c", "small"))
                    .as("even a small write is refused")
                    .endsWith(FULL);
            assertThat(etcdctl.run("alarm", "list")).matches("memberID:\\d+ alarm:NOSPACE *\n");
            assertThat(etcdctl.run("get", "a", "--print-value-only")).isEqualTo(big + "\n");
            assertThat(etcdctl.run("del", "a")).isEqualTo("1\n");
            assertThat(etcdctl.run("put", "c", "small")).endsWith(FULL);
            assertThat(etcdctl.run("lease", "grant", "60")).contains("database space exceeded");
            assertThat(etcdctl.run("compact", "4")).isEqualTo("compacted revision 4\n");
            Polling.await(
                    "the alarm is cleared",
                    () -> output(etcdctl, "alarm", "list").isEmpty());
            Polling.await(
                    "a put is accepted", () -> output(etcdctl, "put", "c", big).equals("OK\n"));
            assertThat(etcdctl.run("alarm", "list")).isEmpty();
        }
    }

    @Test
    void locksElectionsAndLeadershipAreTransferred() throws IOException {
        try (TestCluster cluster = TestCluster.start(3)) {
            Etcdctl etcdctl = new Etcdctl(cluster);
            assertThat(etcdctl.run("lock", "l", "echo", "held")).isEqualTo("held\n");
            // A hash is local. The health check is a linearizable read, so the member has caught up.
            for (String endpoint : cluster.urls()) {
                Polling.await(
                        endpoint + " has caught up",
                        () -> MemberPages.page(endpoint, "/health").contains("\"true\""));
            }
            String[] hashes = etcdctl.run("endpoint", "hashkv").split("\n", -1);
            assertThat(hashes).hasSize(4);
            assertThat(hashes[0].split(", ")[1])
                    .isEqualTo(hashes[1].split(", ")[1])
                    .isEqualTo(hashes[2].split(", ")[1]);
            assertThat(etcdctl.run("defrag")).hasLineCount(3).contains("Finished defragmenting etcd member");
            assertThat(etcdctl.run("move-leader", "4711")).endsWith("Error: etcdserver: bad leader transferee\n");
            String[] follower = followerLine(etcdctl).split(", ");
            assertThat(etcdctl.run("move-leader", follower[1])).contains("Leadership transferred");
            assertThat(etcdctl.run("put", "a", "1")).isEqualTo("OK\n");
            assertThat(etcdctl.run("endpoint", "status")).matches("(?s).*" + follower[1] + ", [^\n]*, true, false, .*");
        }
    }

    private static String output(Etcdctl etcdctl, String... arguments) {
        try {
            return etcdctl.run(arguments);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String followerLine(Etcdctl etcdctl) throws IOException {
        return etcdctl.run("endpoint", "status")
                .lines()
                .filter(line -> line.contains(", false, false, "))
                .findFirst()
                .orElseThrow();
    }
}
