package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The commands `slow` and `top --hot`.
@Timeout(120)
@Tag("extended")
class BusyTest {
    @Test
    void slowRequestsOfAllMembersAreShownTheNewestLast() {
        try (TestCluster cluster = TestCluster.start(3, "--warning-unary-request-duration=1ms")) {
            cluster.leader();
            for (int one = 0; one < 3; one++) {
                cluster.slow(one, (one + 1) % 3, Duration.ofMillis(10));
            }
            for (int i = 0; i < 3; i++) {
                String one = cluster.endpoint(i).toString();
                assertThat(new CliRunner()
                                .run("put", "orders/\u001b" + i, "secret", "--endpoints", one)
                                .code())
                        .isZero();
            }
            CliRunner cliRunner = CliRunner.of(cluster);
            // A member records a request after it has responded.
            Waiting.until(() -> cliRunner.run("slow", "--limit", "200").lines().stream()
                            .filter(line -> line.contains("KV/Put"))
                            .count()
                    >= 3);
            Ran slow = cliRunner.run("slow", "--limit", "200");
            assertThat(slow.code()).as(slow.err()).isZero();
            assertThat(slow.lines().getFirst()).matches("TIME +MEMBER +TOOK +CALL +KEY +USER +WHERE +STATUS");
            assertThat(slow.out()).doesNotContain("secret");
            List<String> puts = slow.lines().stream()
                    .filter(line -> line.contains("KV/Put"))
                    .toList();
            assertThat(puts)
                    .hasSize(3)
                    .allMatch(line -> line.matches("20\\S+Z +\\S+ +\\d+\\.\\d ms +KV/Put +orders/\\\\x1b\\d +- .* OK"));
            assertThat(puts.stream().map(line -> line.split(" +")[1]).distinct())
                    .hasSize(3);
            assertThat(puts.getLast()).contains("orders/\\x1b2");
            assertThat(cliRunner.run("slow", "--limit", "1", "-o", "json").lines())
                    .singleElement()
                    .asString()
                    .matches("\\{\"at\":\"20\\S+Z\",\"atMillis\":\\d+,\"member\":\"\\S+\",\"call\":\"\\S+\",.*"
                            + "\"tookMicros\":\\d+,.*\"status\":\"OK\"}");
            assertThat(cliRunner.run("slow", "--limit", "0").code()).isEqualTo(2);
            int stopped = (cluster.leader() + 1) % 3;
            cluster.stop(stopped);
            Ran some = cliRunner.run("slow", "--timeout", "5");
            assertThat(some.code()).isEqualTo(1);
            assertThat(some.err()).contains("does not respond");
            assertThat(some.out()).contains("KV/Put");
        }
    }

    @Test
    void theAbsenceOfSlowRequestsIsReported() {
        try (TestCluster cluster = TestCluster.start(1, "--warning-unary-request-duration=1h")) {
            assertThat(CliRunner.of(cluster).run("slow").out())
                    .isEqualTo("no request took longer than 3600.0 s since the members started\n");
        }
    }

    @Test
    void keysWithManyRequestsAreShown() {
        try (TestCluster cluster = TestCluster.start(1);
                Althing althing = cluster.connect()) {
            for (int i = 0; i < 300; i++) {
                althing.kv().get(i % 3 == 0 ? "cold/" + i : "hot").await();
            }
            CliRunner cliRunner = CliRunner.of(cluster);
            Ran top = cliRunner.run("top", "--once", "--hot");
            assertThat(top.lines())
                    .anyMatch(line -> line.startsWith("requests per second, by name"))
                    .anyMatch(line -> line.matches(" +\\d+\\.\\d +0 % writes  key hot, most by .*"));
            assertThat(cliRunner.run("top", "--once", "--hot", "-o", "json").out())
                    .contains("\"hotKeys\":[{\"key\":\"hot\",\"perSecond\":");
        }
    }

    @Test
    void aRefusalNamesTheRequiredRole() {
        // Password hashing at the default cost would take most of this test's time.
        try (TestCluster cluster = TestCluster.start(1, "--bcrypt-cost=4")) {
            CliRunner anonymous = CliRunner.of(cluster);
            anonymous.run("user", "add", "root:r00t");
            anonymous.run("role", "add", "root");
            anonymous.run("user", "grant-role", "root", "root");
            anonymous.run("user", "add", "ann:hers");
            assertThat(anonymous.run("auth", "enable").code()).isZero();
            CliRunner ann =
                    CliRunner.of(cluster).with("ALTHING_PASSWORD", "hers").as("ann");
            for (String[] asked : new String[][] {{"slow"}, {"services", "subscribers"}}) {
                Ran refused = ann.run(asked);
                assertThat(refused.code()).as(asked[0]).isEqualTo(1);
                assertThat(refused.err())
                        .as(asked[0])
                        .contains("need the role root")
                        .contains("--user");
            }
            CliRunner root =
                    CliRunner.of(cluster).with("ALTHING_PASSWORD", "r00t").as("root");
            assertThat(root.run("slow").code()).isZero();
            assertThat(ann.run("top", "--once", "--hot").code())
                    .as("each user sees its own hot names")
                    .isZero();
        }
    }
}
