package io.althing.acceptance.deployment;

import static io.althing.acceptance.deployment.Deployment.OPS;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.deployment.Sandbox.Engine;
import io.althing.acceptance.reach.ClientProbe;
import io.althing.acceptance.reach.Entrance;
import io.althing.acceptance.reach.Way;
import io.althing.build.release.CheckoutImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// One container of the image of a release, on Docker and Podman.
@Tag("thorough")
@Timeout(1800)
class ImageOnEnginesTest {
    private static final String PUT = "curl -s 127.0.0.1:2379/v3/kv/put -d '{\"key\": \"YQ==\"}'";

    @TempDir
    Path folder;

    private Sandbox sandbox;

    private void start(Engine engine) throws IOException {
        sandbox = Sandbox.start(folder, engine);
        String client = engine == Engine.PODMAN ? "podman" : "docker";
        sandbox.run(client + " load --input " + CheckoutImage.ofCurrentProgram(OPS.getParent()));
        sandbox.run("docker network create shop");
    }

    @AfterEach
    void stop() throws IOException {
        try (var _ = sandbox) {
            if (sandbox != null) {
                System.out.println(
                        sandbox.command("docker logs --tail=60 althing").run().output());
            }
        }
    }

    /// Starts the container, and waits until the health check of the image has passed.
    private void run(String options, String arguments) throws IOException {
        sandbox.run("docker run -d --name althing --network shop -m 1g " + options + " althing:test " + arguments);
        sandbox.awaitOutput("docker inspect -f '={{.State.Health.Status}}' althing", "=healthy");
        sandbox.awaitOutput("docker exec althing /opt/althing/healthcheck readyz && echo ready", "ready");
    }

    private static String published(int offset) {
        return Entrance.usualPorts().stream()
                .map(port -> "-p 127.0.0.1:%1$d:%2$d -p 127.0.0.1:%1$d:%2$d/udp".formatted(port + offset, port))
                .collect(Collectors.joining(" "));
    }

    @Test
    void onDockerAllClientsWorkFromTheHostAndFromASiblingAtOnce() throws IOException {
        start(Engine.DOCKER);
        run(published(0), "");
        probeBothSides(Way.SAME_PORT, 0);
    }

    @Test
    void onPodmanAllClientsWorkFromTheHostAndFromASiblingAtOnce() throws IOException {
        start(Engine.PODMAN);
        run(published(0), "");
        probeBothSides(Way.SAME_PORT, 0);
    }

    @Test
    void portsWithOtherNumbersNeedOneVariable() throws IOException {
        start(Engine.DOCKER);
        run(published(10_000) + " -e ALTHING_PUBLISHED_AT=127.0.0.1+10000", "");
        probeBothSides(Way.OTHER_PORT, 10_000);
    }

    private void probeBothSides(Way way, int offset) throws IOException {
        sandbox.run("docker run -d --name sibling --network shop --entrypoint sleep althing:test infinity");
        List<String> inSibling = sandbox.besideProcess(sandbox.run("docker inspect -f {{.State.Pid}} sibling"));
        var ofHost = new Entrance("127.0.0.1", port -> port + offset);
        try (var host = ClientProbe.start(folder, way, sandbox.onHost(), List.of(ofHost));
                var sibling = ClientProbe.start(folder, Way.SIBLING, inSibling, List.of(Entrance.at("althing")))) {
            host.assertAsDocumented();
            sibling.assertAsDocumented();
            host.assertAsDocumented();
        }
        String status = "curl -s -o /dev/null -w %{http_code} 127.0.0.1:" + (8500 + offset) + "/v1/kv/?keys -H Host:";
        assertThat(sandbox.run(status + "attacker.example")).as("DNS rebinding").isEqualTo("421");
        assertThat(sandbox.run("docker logs althing 2>&1")).contains("event=no_authentication");
        // No other container may pose as a member.
        assertThat(sandbox.command("docker exec sibling bash -c ': </dev/tcp/althing/2380'")
                        .run()
                        .output())
                .contains("Connection refused");
        assertThat(sandbox.command("docker exec althing ctl doctor --all").run().output())
                .containsPattern("all [1-9]\\d* advertised addresses accept connections")
                .doesNotContainIgnoringCase("cannot connect");
    }

    /// By default, the JVM ignores a cache that does not fit, and only starts slower. With
    /// `AOTMode=on`, it fails instead.
    @Test
    void theJvmAcceptsTheAheadOfTimeCacheOfTheImage() throws IOException {
        start(Engine.DOCKER);
        String options = "-e JDK_JAVA_OPTIONS='-XX:AOTMode=on -XX:+PrintCommandLineFlags'";
        String command = "docker run --name althing --network shop -m 1g " + options + " althing:test --help 2>&1";

        assertThat(sandbox.run(command)).contains("-XX:AOTCache=/opt/althing/althing.aot", "serve");
    }

    @Test
    void oneVariableTurnsAuthenticationOnForGood() throws IOException {
        start(Engine.DOCKER);
        String options = "-p 127.0.0.1:2379:2379 -v data:/var/lib/althing ";
        run(options + "-e ALTHING_ROOT_PASSWORD=first-secret", "--protocols=redis");
        assertThat(sandbox.run(PUT)).contains("user name is empty");
        sandbox.run("docker exec althing ctl put greeting hello");
        assertThat(sandbox.run("docker stop althing; docker logs althing 2>&1; docker rm althing"))
                .contains("event=authentication_enabled")
                .doesNotContain("first-secret", "event=no_authentication", "protocol=nacos");

        Path file = Files.writeString(folder.resolve("password"), "second-secret\n");
        run(options + "-v " + file + ":/run/secrets/root:ro -e ALTHING_ROOT_PASSWORD_FILE=/run/secrets/root", "");

        assertThat(sandbox.run(PUT)).contains("user name is empty");
        assertThat(sandbox.run("docker logs althing 2>&1")).contains("event=root_password_differs");
        assertThat(sandbox.run("docker exec -e ALTHING_PASSWORD=first-secret althing ctl get greeting"))
                .isEqualTo("hello");
    }

    @Test
    void aContainerThatIsConfiguredAsInVersion11GetsNoNewDefault() throws IOException {
        start(Engine.DOCKER);
        run(published(0), "serve");
        assertThat(sandbox.run("docker logs althing 2>&1; docker rm -fv althing"))
                .doesNotContain("0.0.0.0", "event=protocol_started");

        run(published(0) + " -e ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379", "");

        assertThat(sandbox.run(PUT)).contains("revision");
        assertThat(sandbox.run("docker logs althing 2>&1")).doesNotContain("event=protocol_started");
    }
}
