package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@AlthingTest
class ContextTest {
    private CliRunner cliRunner;
    private String endpoint;
    private @TempDir Path home;

    @BeforeEach
    void open(TestCluster cluster) {
        endpoint = cluster.endpoint(0).toString();
        cliRunner = new CliRunner().with("XDG_CONFIG_HOME", home.toString());
    }

    private Path file() {
        return home.resolve("althing").resolve("contexts.yaml");
    }

    @Test
    void aContextIsCreatedAndUsed() throws IOException {
        assertThat(cliRunner
                        .run("context", "set", "here", "--endpoints", endpoint)
                        .out())
                .isEqualTo("kept here in " + file() + "\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
        assertThat(cliRunner.run("put", "k", "v").code()).isZero();
        assertThat(cliRunner
                        .run("context", "set", "away", "--endpoints", "127.0.0.1:1")
                        .code())
                .isZero();
        assertThat(cliRunner.run("context", "list").lines().getFirst()).matches(" +NAME +ENDPOINTS +USER +TLS");
        assertThat(cliRunner.run("context", "list").lines())
                .anyMatch(line -> line.matches("\\* +here +" + endpoint))
                .anyMatch(line -> line.matches(" +away +127.0.0.1:1"));
        assertThat(cliRunner
                        .run("get", "k", "--context", "away", "--timeout", "1")
                        .err())
                .contains("127.0.0.1:1");
        assertThat(cliRunner.run("context", "use", "away").code()).isZero();
        assertThat(cliRunner.run("get", "k", "--timeout", "1").err()).contains("127.0.0.1:1");
        assertThat(cliRunner.run("get", "k", "--context", "here").code()).isZero();
        assertThat(cliRunner.run("get", "k", "--endpoints", endpoint).code()).isZero();
        cliRunner.with("ALTHING_CONTEXT", "here");
        assertThat(cliRunner.run("get", "k").code()).isZero();
        assertThat(cliRunner.run("context", "delete", "away").code())
                .as("unsure")
                .isEqualTo(2);
        assertThat(cliRunner.run("context", "delete", "away", "--yes").code()).isZero();
        assertThat(cliRunner.run("context", "list", "-o", "json").lines()).hasSize(1);
    }

    @Test
    void aPasswordIsStoredOnRequestOnlyAndNeverShown() throws IOException {
        cliRunner.run("context", "set", "here", "--endpoints", endpoint, "--user", "ann");
        assertThat(Files.readString(file())).doesNotContain("password");
        Ran refused = cliRunner.run("context", "set", "here", "--user", "ann:secret");
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("--store-password-in-plain");
        assertThat(cliRunner
                        .typing("s3cret")
                        .run("context", "set", "here", "--store-password-in-plain")
                        .code())
                .isZero();
        assertThat(Files.readString(file())).contains("password: s3cret");
        for (String form : new String[] {"human", "json", "yaml"}) {
            assertThat(cliRunner.run("context", "list", "-o", form).out())
                    .contains("ann")
                    .doesNotContain("s3cret");
        }
        cliRunner.run("context", "set", "here", "--endpoints", "127.0.0.1:2");
        assertThat(Files.readString(file())).as("not kept for another cluster").doesNotContain("s3cret");
    }

    @Test
    void aFileThatOthersCanChangeIsRefused() throws IOException {
        cliRunner.run("context", "set", "here", "--endpoints", endpoint);
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r--r--"));
        Ran ran = cliRunner.run("get", "k");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).contains("chmod 600 " + file());
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-------"));
        Files.writeString(file(), "contexts: [1, 2");
        assertThat(cliRunner.run("get", "k").err()).contains(file() + " is not valid YAML");
        Files.writeString(file(), "just text");
        assertThat(cliRunner.run("get", "k").err()).contains("has the wrong structure");
    }

    @Test
    void missingContextsAreNamed() {
        assertThat(cliRunner.run("context", "use", "nowhere").err()).contains("there is no context nowhere, only none");
        Ran ran = cliRunner.run("get", "k", "--context", "nowhere");
        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("there is no context nowhere");
        assertThat(cliRunner.run("context", "set", "x").err()).contains("--endpoints");
    }
}
