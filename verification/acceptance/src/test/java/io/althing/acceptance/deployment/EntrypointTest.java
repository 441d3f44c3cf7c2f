package io.althing.acceptance.deployment;

import static io.althing.acceptance.deployment.Deployment.OPS;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.server.config.ServerConfig;
import io.althing.server.config.ServerConfigParser;
import io.althing.server.config.Settings;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The script of the image chooses the arguments, and the server parses them. [ImageOnEnginesTest]
/// runs the image itself.
class EntrypointTest {
    @TempDir
    Path folder;

    /// Returns the arguments that the script would pass to the program.
    private List<String> arguments(Map<String, String> variables, String... given) throws IOException {
        Files.writeString(folder.resolve("default-heap.sh"), "choose_default_heap() { :; }\n");
        String script = Files.readString(OPS.resolve("image/entrypoint"))
                .replace("program=/opt/althing", "program=.")
                .replace("exec java", "printf '%s\\n'");
        return ChildProgram.of("/bin/sh", "-c", script, "entrypoint")
                .arguments(given)
                .in(folder)
                .withoutEnvironment(_ -> true)
                .environment(variables)
                .run()
                .orThrow()
                .lines()
                .dropWhile(word -> !word.endsWith("althing.jar"))
                .skip(1)
                .toList();
    }

    private ServerConfig config(Map<String, String> variables, String... given) throws Exception {
        List<String> arguments = arguments(variables, given);
        assertThat(arguments).startsWith("serve");
        return ServerConfigParser.parse(Settings.read(arguments.subList(1, arguments.size()), variables));
    }

    @Test
    void withoutArgumentsOnlyThePortForMembersStaysOnLoopback() throws Exception {
        ServerConfig config = config(Map.of());

        assertThat(Deployment.openPorts(config)).containsAll(Deployment.defaultPorts());
        assertThat(config.urls().listenClient()).containsExactly("http://0.0.0.0:2379");
        assertThat(config.urls().listenPeer()).containsExactly("http://localhost:2380");
    }

    @Test
    void eachDefaultYieldsToAVariableOrAFlag() throws Exception {
        for (ServerConfig config : List.of(
                config(Map.of("ALTHING_PROTOCOLS", "redis", "ALTHING_PUBLISHED_AT", "10.0.0.5")),
                config(Map.of("ETCD_PROTOCOLS", "redis")),
                config(Map.of(), "--protocols=redis"),
                config(Map.of(), "--published-at=", "-protocols", "redis"))) {
            assertThat(Deployment.openPorts(config)).containsExactly("6379/tcp");
        }
        assertThat(Deployment.openPorts(config(Map.of("ALTHING_LISTEN", "127.0.0.1"))))
                .isEmpty();
        assertThat(Deployment.openPorts(config(Map.of(), "--protocols=all,-rocketmq")))
                .doesNotContain("9876/tcp");
        assertThat(arguments(Map.of("ALTHING_PROTOCOLS", "rocketmq"))).contains("--rocketmq-create-topics");
        assertThat(arguments(Map.of("ALTHING_ROCKETMQ_CREATE_TOPICS", "false")))
                .doesNotContain("--rocketmq-create-topics");
    }

    @Test
    void whatWorkedInVersion11GetsNoNewDefault() throws IOException {
        for (String variable : List.of("ETCD_LISTEN_CLIENT_URLS", "ALTHING_LISTEN_CLIENT_URLS", "ETCD_CONFIG_FILE")) {
            assertThat(arguments(Map.of(variable, "a"))).containsExactly("serve");
        }
        assertThat(arguments(Map.of(), "serve", "--name=a b")).containsExactly("serve", "--name=a b");
        assertThat(arguments(Map.of(), "ctl", "doctor")).containsExactly("ctl", "doctor");
        assertThat(arguments(Map.of(), "--help")).containsExactly("--help");
    }
}
