package io.althing.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.cli.terminal.JsonInput;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The commands for tokens and for a user's own password.
class TokenCommandsTest {
    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(1, "--bcrypt-cost=4").enableAuthentication("root");
        for (String user : List.of("ann:a", "bob:b", "eve:e")) {
            ok("root:root", "user", "add", user);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static CliRunner.Ran run(String user, String... words) {
        return CliRunner.of(cluster).as(user).run(words);
    }

    private static String ok(String user, String... words) {
        CliRunner.Ran ran = run(user, words);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().strip();
    }

    private static Duration life(JsonNode token) {
        return Duration.between(
                Instant.parse(token.get("created").asText()),
                Instant.parse(token.get("expires").asText()));
    }

    @Test
    void aTokenIsCreatedListedRotatedAndRevoked() {
        String first = ok("ann:a", "token", "create", "ci", "--ttl", "12h");
        JsonNode listed = JsonInput.parse(ok("ann:" + first, "token", "list", "-o", "json"));
        assertThat(listed.toString())
                .contains("\"user\":\"ann\",\"name\":\"ci\",\"kind\":\"program\"", "\"current\":true");
        assertThat(life(listed)).hasHours(12);

        JsonNode rotated = JsonInput.parse(ok("root:root", "token", "rotate", "ci", "--for", "ann", "-o", "json"));
        String second = rotated.get("secret").asText();
        assertThat(life(rotated)).hasHours(12);
        assertThat(ok("ann:" + first, "token", "list")).contains("replaced (in use)");
        assertThat(ok("root:root", "token", "list", "--all")).contains("ann");
        assertThat(ok("eve:e", "token", "list", "--all")).doesNotContain("ann");
        assertThat(run("eve:e", "token", "revoke", "ci", "--for", "ann").err()).contains("permission denied");

        ok("ann:a", "token", "revoke", "ci");
        assertThat(run("ann:" + first, "token", "list").err()).contains("authentication failed");
        assertThat(run("ann:" + second, "token", "list").err()).contains("authentication failed");
        assertThat(ok("root:root", "audit", "--action", "token."))
                .contains("token.create", "token.rotate", "token.revoke")
                .doesNotContain("althing_");
    }

    @Test
    void aTokenMustExpire() {
        assertThat(run("eve:e", "token", "create", "ci", "--ttl", "367d").err()).contains("at most 366 days");
        assertThat(run("eve:e", "token", "create", "ci", "--ttl", "0d").err()).contains("--ttl must be a time");
    }

    @Test
    void aUserChangesOnlyItsOwnPassword() {
        CliRunner bob = CliRunner.of(cluster).as("bob:b").piping("new\n".getBytes(UTF_8));

        assertThat(bob.run("user", "passwd", "ann", "--interactive=false").err())
                .contains("permission denied");
        assertThat(bob.run("user", "passwd", "bob", "--interactive=false").out())
                .contains("Password updated");
        assertThat(run("bob:b", "token", "list").err()).contains("authentication failed");
        ok("bob:new", "token", "list");
    }
}
