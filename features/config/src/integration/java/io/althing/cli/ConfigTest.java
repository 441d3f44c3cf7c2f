package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The commands `config`.
@AlthingTest
@Timeout(60)
class ConfigTest {
    private CliRunner cliRunner;

    @BeforeEach
    void connect(TestCluster cluster) {
        cliRunner = CliRunner.of(cluster);
    }

    private Ran ran(String... arguments) {
        Ran ran = cliRunner.run(arguments);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran;
    }

    private void publish(String application, String text) {
        cliRunner.piping(text.getBytes(StandardCharsets.UTF_8));
        ran("config", "publish", "--app", application, "-", "--reason", "because of " + text.strip());
    }

    @Test
    void aFileIsReleasedComparedAndRolledBack() {
        publish("orders", "a=1\n");
        publish("orders", "a=2\n");
        assertThat(ran("config", "get", "--app", "orders").out()).isEqualTo("a=2\n");
        assertThat(ran("config", "history", "--app", "orders").out()).contains("published", "because of a=1");
        assertThat(ran("config", "diff", "--app", "orders").out()).contains("-a=1", "+a=2");
        ran("config", "rollback", "--app", "orders");
        assertThat(ran("config", "get", "--app", "orders").out()).isEqualTo("a=1\n");
        assertThat(ran("config", "show", "--app", "orders").out()).contains("release");
        assertThat(ran("config", "list").out()).contains("default/orders/default/default/application");
        assertThat(cliRunner.run("config", "remove", "--app", "orders").err()).contains("use --yes");
        ran("config", "remove", "--app", "orders", "--yes");
        assertThat(cliRunner.run("config", "get", "--app", "orders").err())
                .startsWith("althing: the namespace ")
                .contains("has no release; `config list` shows");
    }

    @Test
    void aCanaryIsStartedShownAndPromoted() {
        publish("shop", "a=1\n");
        cliRunner.piping("a=2\n".getBytes(StandardCharsets.UTF_8));
        ran("config", "publish", "--app", "shop", "--canary-ip", "10.0.0.1,10.0.0.2", "-");
        assertThat(ran("config", "get", "--app", "shop").out()).isEqualTo("a=1\n");
        assertThat(ran("config", "show", "--app", "shop").out()).contains("canary", "for 10.0.0.1, 10.0.0.2");
        assertThat(ran("config", "show", "--app", "shop", "-o", "json").out()).contains("\"ips\":[\"10.0.0.1\"");
        ran("config", "end-canary", "--app", "shop", "--promote");
        assertThat(ran("config", "get", "--app", "shop").out()).isEqualTo("a=2\n");
    }

    @Test
    void itemsBecomeEnvironmentVariables(@TempDir Path folder) throws IOException {
        publish("env", "db.max-size=10\ndb.user=it's me\n");
        assertThat(ran("config", "render", "--app", "env").out()).isEqualTo("DB_MAX_SIZE=10\nDB_USER=it's me\n");
        assertThat(ran("config", "render", "--app", "env", "--as", "shell").out())
                .contains("export DB_USER='it'\\''s me'");
        Path file = folder.resolve("limits.yaml");
        Files.writeString(file, "servers:\n  - port: 80\n");
        ran("config", "publish", "--app", "env", "-n", "limits.yaml", file.toString());
        ran("config", "render", "--app", "env", "-n", "limits.yaml", "--to", file.toString());
        assertThat(file).hasContent("SERVERS_0_PORT=80");
    }

    @Test
    void aFolderIsExportedComparedAndImported(@TempDir Path folder) throws IOException {
        publish("git", "a=1\n");
        cliRunner.piping("{}".getBytes(StandardCharsets.UTF_8));
        ran("config", "publish", "--app", "git", "--env", "test", "-n", "routes", "--format", "json", "-");
        ran("config", "export", "--app", "git", folder.toString());
        assertThat(folder.resolve("default/git/test/default/routes..json")).hasContent("{}");
        assertThat(ran("config", "import", folder.toString()).out()).contains("has these files already");

        Path file = folder.resolve("default/git/default/default/application.properties");
        assertThat(file).hasContent("a=1");
        Files.writeString(file, "a=2\n");
        Files.writeString(file.resolveSibling("new.yaml"), "b: 1\n");
        assertThat(ran("config", "diff", folder.toString()).out()).contains("-a=1", "+a=2", "+b: 1");
        assertThat(ran("config", "import", folder.toString()).out()).contains("released 2 files as release");
        assertThat(ran("config", "get", "--app", "git", "-n", "new.yaml").out()).isEqualTo("b: 1\n");
        assertThat(ran("config", "get", "--app", "git").out()).isEqualTo("a=2\n");
    }

    @Test
    void aFolderCanHaveAReadmeButNoMisplacedConfiguration(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("README.md"), "Ours");
        Files.writeString(folder.resolve("LICENSE"), "Ours");
        assertThat(cliRunner.run("config", "import", folder.toString()).err()).contains("has no files at");
        Path files = Files.createDirectories(folder.resolve("default/readme/default/default"));
        Files.writeString(files.resolve("a.yaml"), "a: 1");
        Files.writeString(folder.resolve("default/readme/README.md"), "Ours");
        assertThat(ran("config", "import", folder.toString()).out()).contains("released 1 file ");
        for (String misplaced : List.of("a.yaml", "default/readme/nginx.conf")) {
            Path file = Files.writeString(folder.resolve(misplaced), "a: 1");
            assertThat(cliRunner.run("config", "import", folder.toString()).err())
                    .contains(misplaced + " is not at");
            Files.delete(file);
        }
    }

    @Test
    void aFileWithMarkedSecretsIsImportedOnlyIfItDiffers(@TempDir Path folder) throws IOException {
        Path keys = Files.writeString(folder.resolve(".keys"), "2020-01-01 " + "A".repeat(43) + "=");
        Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));
        Path file = Files.createDirectories(folder.resolve("default/sec/default/default"))
                .resolve("db.conf");
        try (TestCluster withKeys = TestCluster.start(1, "--secret-keys=file:" + keys)) {
            cliRunner = CliRunner.of(withKeys);
            for (String text : List.of("a=1\nb=<2>", "a=1\nb=<3>", "a=<1>\nb=<3>", "a=<1>\nb=<3>\n# more")) {
                Files.writeString(file, text.replace("<", "{althing-encrypt}").replace(">", "{/althing-encrypt}"));
                assertThat(ran("config", "import", folder.toString()).out())
                        .as(text)
                        .contains("released 1 file");
                assertThat(ran("config", "import", folder.toString()).out())
                        .as(text)
                        .contains("has these files already");
                assertThat(ran("config", "get", "--app", "sec", "-n", "db.conf").out())
                        .isEqualTo(text.replaceAll("[<>]", ""));
            }
        }
    }

    @Test
    void aDraftIsEditedAndReleased() {
        publish("drafts", "a=1\n");
        cliRunner.with("EDITOR", "sed -i s/1/2/");
        ran("config", "edit", "--app", "drafts");
        assertThat(ran("config", "get", "--app", "drafts").out()).isEqualTo("a=1\n");
        assertThat(cliRunner.run("config", "review", "--app", "drafts").err()).contains("reviews need users");
        ran("config", "release", "--app", "drafts");
        assertThat(ran("config", "get", "--app", "drafts").out()).isEqualTo("a=2\n");
        assertThat(cliRunner.run("config", "release", "--app", "drafts").err()).contains("has no draft");
    }

    @Test
    void mistakesAreExplained() {
        assertThat(cliRunner.run("config", "diff").err()).contains("give either a folder, or a namespace");
        assertThat(cliRunner.run("config", "publish", "--app", "x", "none.txt").err())
                .contains("there is no file none.txt");
        assertThat(cliRunner.run("config", "rollback", "--app", "none").err()).contains("has no release");
        assertThat(cliRunner.run("config", "get").err()).contains("--app");
    }

    @Test
    void valuesOfYamlAreRenderedAsTheyAreWritten() {
        cliRunner.piping(
                "base: &base {version: 1.10}\napp: {<<: *base, id: 1e3, none: ~}\n".getBytes(StandardCharsets.UTF_8));
        ran("config", "publish", "--app", "written", "--format", "yaml", "-");
        assertThat(ran("config", "render", "--app", "written").lines())
                .containsExactly("APP_ID=1e3", "APP_NONE=", "APP_VERSION=1.10", "BASE_VERSION=1.10");
    }

    @Test
    void twoItemsDoNotBecomeOneVariable() {
        publish("twice", "db.url=1\ndb-url=2\n");
        assertThat(cliRunner.run("config", "render", "--app", "twice").err()).contains("db-url", "db.url", "DB_URL");
    }

    @Test
    void inputThatIsNotUtf8IsRefused() {
        cliRunner.piping("a=é".getBytes(StandardCharsets.ISO_8859_1));
        assertThat(cliRunner.run("config", "publish", "--app", "latin", "-").err())
                .contains("not text in UTF-8");
    }

    @Test
    void whatIsMeantForACanaryIsNotReleasedForAllClients() {
        publish("careful", "a=1\n");
        cliRunner.piping("a=2\n".getBytes(StandardCharsets.UTF_8));
        for (String option : List.of("--canary-name=new", "--halt-after=3", "--canary-percent=0")) {
            cliRunner.run("config", "publish", "--app", "careful", option, "-");
            assertThat(ran("config", "get", "--app", "careful").out())
                    .as(option)
                    .isEqualTo("a=1\n");
        }
        assertThat(cliRunner
                        .run("config", "publish", "--app", "careful", "--canary-ip=10.0.0.1", "--canary-zone=a", "-")
                        .err())
                .contains("--canary-zone needs --canary-percent");
    }

    @Test
    void inputHasTheFormatOfTheNameOfItsNamespace() {
        cliRunner.piping("a:\n  b: 1\n".getBytes(StandardCharsets.UTF_8));
        ran("config", "publish", "--app", "piped", "-n", "limits.yaml", "-");
        assertThat(ran("config", "render", "--app", "piped", "-n", "limits.yaml")
                        .out())
                .isEqualTo("A_B=1\n");
    }
}
