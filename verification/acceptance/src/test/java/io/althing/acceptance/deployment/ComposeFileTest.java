package io.althing.acceptance.deployment;

import static io.althing.acceptance.deployment.Deployment.OPS;
import static io.althing.acceptance.deployment.Deployment.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.acceptance.deployment.Deployment.Output;
import io.althing.node.maintenance.CompactionPolicy;
import io.althing.platform.settings.ListenUrl;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.ServerConfigParser;
import io.althing.server.config.Settings;
import io.althing.server.config.UsageException;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compose renders the file, and the server reads the environment of each member.
class ComposeFileTest {
    private static final List<String> MEMBERS = List.of("m1", "m2", "m3");

    @TempDir
    Path folder;

    /// @param options the content of `.env`
    private Output config(String options) throws IOException {
        Files.writeString(folder.resolve(".env"), options);
        ChildProgram compose = ChildProgram.of(
                ForeignPrograms.find("docker-compose").toString(),
                "--file=" + OPS.resolve("compose/compose.yaml"),
                "--project-directory=" + folder,
                "config");
        return Output.of(compose.withoutEnvironment(name -> !name.equals("HOME")));
    }

    private Object services(String options) throws IOException {
        return at(Deployment.documents(config(options).ofSuccess()).getFirst(), "services");
    }

    private static String example() throws IOException {
        return Files.readString(OPS.resolve("compose/example.env"));
    }

    private static ServerConfig member(Object services, String name) throws UsageException {
        List<String> command = at(services, name + ".command");
        Settings settings = Settings.read(command.subList(1, command.size()), at(services, name + ".environment"));
        assertThat(settings.unknownVariables()).isEmpty();
        return ServerConfigParser.parse(settings);
    }

    /// The ports with a fixed number on the host.
    private static List<Object> published(Object services, String name) {
        return Deployment.<List<Map<String, Object>>>at(services, name + ".ports").stream()
                .filter(port -> port.containsKey("published"))
                .map(Object.class::cast)
                .toList();
    }

    @Test
    void theExamplePublishesEachProtocolOfEachMemberOnLoopback() throws Exception {
        Object services = services(example());
        List<String> ofHost = new ArrayList<>();
        for (String name : MEMBERS) {
            assertThat(Deployment.openPorts(member(services, name))).isEqualTo(Deployment.defaultPorts());
            List<String> targets = new ArrayList<>();
            for (Object port : published(services, name)) {
                assertThat(Deployment.<String>at(port, "host_ip")).isEqualTo("127.0.0.1");
                String transport = "/" + at(port, "protocol");
                targets.add(at(port, "target") + transport);
                ofHost.add(at(port, "published") + transport);
            }
            assertThat(targets).containsAll(Deployment.defaultPorts()).contains("2379/tcp");
        }
        assertThat(ofHost).doesNotHaveDuplicates().contains("22379/tcp", "18848/tcp", "19848/tcp", "28080/tcp");
        assertThat(Deployment.<String>at(services, "m2.environment.ETCD_PUBLISHED_AT")
                        .split(","))
                .contains("etcd@127.0.0.1:22379", "apollo@127.0.0.1:18080", "rocketmq-classic@127.0.0.1:19876");
    }

    @Test
    void aVariableOfMembersEnvTakesEffectOrIsRefused() throws Exception {
        Files.writeString(
                folder.resolve("members.env"), "ALTHING_BACKUP_TO=/backups\nALTHING_AUTO_COMPACTION_RETENTION=0\n");

        ServerConfig member = member(services(""), "m1");

        assertThat(member.backup()).isNotNull();
        assertThat(member.storage().compaction()).isEqualTo(new CompactionPolicy.Off());
        Object contradicting = services("BACKUP_TO=/other");
        assertThatThrownBy(() -> member(contradicting, "m1")).hasMessageContaining("ALTHING_BACKUP_TO have different");
    }

    @Test
    void withoutOptionsOnlyTheClientPortIsServed() throws Exception {
        Object services = services("");
        for (String name : MEMBERS) {
            ServerConfig member = member(services, name);
            assertThat(Deployment.listenUrls(member)).isEmpty();
            assertThat(published(services, name)).hasSize(1);
            assertThat(member.urls().listenClient()).containsExactly("http://0.0.0.0:2379");
            assertThat(member.backup()).isNull();
        }
    }

    @Test
    void allOptionsOfTheExampleWorkTogether() throws Exception {
        Object services = services(example().replaceAll("(?m)^#(\\w+=)", "$1"));
        for (String name : MEMBERS) {
            ServerConfig member = member(services, name);
            assertThat(member.urls().advertisePeer()).containsExactly("https://" + name + ":2380");
            assertThat(member.urls().listenClient()).containsExactly("https://0.0.0.0:2379");
            assertThat(member.tls().isCertificateLogin()).isTrue();
            assertThat(Deployment.listenUrls(member))
                    .filteredOn(ListenUrl::isEncrypted)
                    .hasToString("[tls://0.0.0.0:2181]");
            assertThat(Deployment.<List<Map<String, Object>>>at(services, name + ".volumes"))
                    .extracting(volume -> volume.get("source") + ":" + volume.get("target"))
                    .contains(
                            "/mnt/backups:" + member.backup().location().path(),
                            folder.resolve("keys") + ":/keys",
                            folder.resolve("tls/member") + ":/tls/client");
            assertThat(Deployment.<String>at(services, name + ".environment.ALTHING_SECRET_KEYS"))
                    .isEqualTo("file:/keys/secret-keys");
        }
    }

    @Test
    void aProtocolIsNotTurnedOnByAWord() throws IOException {
        assertThat(config("SEATA_PORT=off").ofFailure()).contains("off");
    }
}
