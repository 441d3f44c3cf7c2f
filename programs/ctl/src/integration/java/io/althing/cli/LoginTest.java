package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.server.tls.TestAuthority;
import io.althing.server.tls.TestAuthority.Issued;
import io.althing.server.tls.TestAuthority.Wanted;
import io.althing.testkit.TestCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class LoginTest {
    private @TempDir Path directory;

    @Test
    void thePasswordIsReadFromTheTerminal() {
        // Password hashing at the default cost would take most of this test's time.
        try (TestCluster cluster = TestCluster.start(1, "--bcrypt-cost=4")) {
            CliRunner cliRunner = CliRunner.of(cluster);
            cliRunner.run("user", "add", "root:r00t");
            cliRunner.run("role", "add", "root");
            cliRunner.run("user", "grant-role", "root", "root");
            assertThat(cliRunner.run("auth", "enable").code()).isZero();
            Ran anonymous = cliRunner.run("put", "k", "v");
            assertThat(anonymous.code()).isEqualTo(1);
            assertThat(anonymous.err()).contains("--user");
            Ran unattended = cliRunner.run("put", "k", "v", "--user", "root");
            assertThat(unattended.code()).isEqualTo(2);
            assertThat(unattended.err()).contains("ALTHING_PASSWORD");
            assertThat(cliRunner
                            .typing("r00t")
                            .run("put", "k", "v", "--user", "root")
                            .code())
                    .isZero();
            assertThat(cliRunner.questions()).last().isEqualTo("Password of root: ");
            Ran mistyped = cliRunner.typing("wrong").run("get", "k", "--user", "root");
            assertThat(mistyped.code()).isEqualTo(1);
            assertThat(mistyped.err()).contains("authentication failed");
            cliRunner.with("ALTHING_PASSWORD", "r00t");
            assertThat(cliRunner.run("get", "k", "--user", "root").out()).isEqualTo("v\n");
            assertThat(cliRunner.run("doctor", "--user", "root", "-o", "json").lines())
                    .as("it also logs in for HTTP requests")
                    .anyMatch(line -> line.contains("\"check\":\"clocks\""));
            assertThat(cliRunner.run("top", "--once", "--user", "root").out()).contains(" leader ");
        }
    }

    @Test
    void certificatesAreUsedInBothDirections() {
        TestAuthority authority = TestAuthority.in(directory.resolve("ours"), "ours");
        Issued server = authority.issue("server", Wanted.of("server", "127.0.0.1"));
        Issued me = authority.issue("me", Wanted.of("me"));
        try (TestCluster cluster = TestCluster.start(
                1,
                "--cert-file=" + server.certificate(),
                "--key-file=" + server.key(),
                "--trusted-ca-file=" + authority.certificate(),
                "--client-cert-auth")) {
            CliRunner cliRunner = new CliRunner();
            String bare = cluster.endpoint(0).getAuthority();
            String[] secure = {
                "put",
                "k",
                "v",
                "--endpoints",
                bare,
                "--cacert",
                authority.certificate().toString(),
                "--cert",
                me.certificate().toString(),
                "--key",
                me.key().toString()
            };
            assertThat(cliRunner.run(secure).code()).isZero();
            secure[0] = "doctor";
            secure[1] = "--all";
            secure[2] = "--timeout=9";
            assertThat(cliRunner.run(secure).out())
                    .as("metrics are read over TLS, too")
                    .containsPattern("the certificate for clients expires in \\d+ days")
                    .containsPattern("(ok|warning|unknown|failed) +disk ");
            assertThat(cliRunner
                            .run("get", "k", "--endpoints", "https://" + bare, "--timeout=3")
                            .err())
                    .contains("name the authority of the members' certificates with --cacert");
            Ran half = cliRunner.run(
                    "get", "k", "--endpoints", bare, "--cert", me.certificate().toString());
            assertThat(half.code()).isEqualTo(2);
            assertThat(half.err()).contains("--key");
        }
    }

    /// With the default of `--advertise-client-urls`, all members advertise the same address.
    @Test
    void theDoctorDoesNotTakeAnotherMemberForTheOneThatItWantsToCheck() {
        try (TestCluster other = TestCluster.start(1);
                TestCluster cluster = TestCluster.start(1, "--advertise-client-urls=" + other.url(0))) {
            assertThat(CliRunner.of(cluster).run("doctor").out()).containsPattern("failed +answers .*another member");
        }
    }
}
