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
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The Compose file on Docker and Podman. A client on the host writes all the time, and each step
/// checks that the cluster has all acknowledged writes.
@Tag("thorough")
@Timeout(2700)
class ComposeOnEnginesTest {
    private static final List<String> MEMBERS = List.of("m1", "m2", "m3");
    private static final String ENDPOINTS = "http://127.0.0.1:2379,http://127.0.0.1:22379,http://127.0.0.1:32379";

    @TempDir
    Path folder;

    private Engine engine;
    private Sandbox sandbox;

    @AfterEach
    void stop() throws IOException {
        try (var _ = sandbox) {
            if (sandbox != null) {
                System.out.println(sandbox.command("docker ps -a; docker-compose logs --tail=50")
                        .run()
                        .output());
            }
        }
    }

    private void start(Engine which) throws IOException {
        engine = which;
        sandbox = Sandbox.start(folder, engine);
        load(CheckoutImage.ofCurrentProgram(OPS.getParent()));
    }

    private void load(Path image) throws IOException {
        sandbox.run((engine == Engine.PODMAN ? "podman" : "docker") + " load --input " + image);
    }

    /// Copies the Compose file and the example of its options.
    private void configure(Path ops, String version) throws IOException {
        // The file of 1.1 asks for more open files than a machine may allow, and for a start within a minute.
        Files.writeString(
                folder.resolve("compose.yaml"),
                Files.readString(ops.resolve("compose/compose.yaml"))
                        .replaceFirst(" +ulimits:.*\n", "")
                        .replace("start_period: 60s", "start_period: 10m"));
        Files.writeString(
                folder.resolve(".env"),
                Files.readString(ops.resolve("compose/example.env")) + "MEMBER_IMAGE=althing:" + version + "\n");
    }

    @Test
    void allClientsSurviveTheStopOfEachMember() throws IOException {
        start(Engine.DOCKER);
        configure(OPS, "test");
        Files.writeString(folder.resolve("members.env"), "ALTHING_ROCKETMQ_CREATE_TOPICS=true\n");
        sandbox.run("docker-compose up --wait");
        sandbox.run("docker run -d --name app --network althing_default --entrypoint sleep althing:test infinity");
        List<String> inSibling = sandbox.besideProcess(sandbox.run("docker inspect -f {{.State.Pid}} app"));
        List<Entrance> published = List.of(
                Entrance.at("127.0.0.1"),
                new Entrance("127.0.0.1", port -> port + (port == 2379 ? 20_000 : 10_000)),
                new Entrance("127.0.0.1", port -> port + (port == 2379 ? 30_000 : 20_000)));
        List<Entrance> named = MEMBERS.stream().map(Entrance::at).toList();
        try (var host = ClientProbe.start(folder, Way.OTHER_PORT, sandbox.onHost(), published);
                var sibling = ClientProbe.start(folder, Way.SIBLING, inSibling, named)) {
            host.assertAsDocumented();
            sibling.assertAsDocumented();
            // Whether it fails over depends on its cache of names: see the reason in reachability.md.
            sibling.without("nacos-1");
            for (String member : MEMBERS) {
                sandbox.run("docker-compose stop " + member);
                host.assertAsDocumentedWithoutAMember();
                sibling.assertAsDocumentedWithoutAMember();
                sandbox.run("docker-compose up --wait");
            }
        }
    }

    @Test
    void onDockerTheClusterSurvivesAnUpgradeFaultsAndScaling() throws IOException {
        start(Engine.DOCKER);
        upgradeBreakAndScale();
    }

    @Test
    void onPodmanTheClusterSurvivesAnUpgradeFaultsAndScaling() throws IOException {
        start(Engine.PODMAN);
        upgradeBreakAndScale();
    }

    private void upgradeBreakAndScale() throws IOException {
        CheckoutImage.Released last = CheckoutImage.ofLastRelease(OPS.getParent());
        load(last.image());
        configure(last.ops(), CheckoutImage.LAST_VERSION);
        sandbox.run("docker-compose up --wait");
        try (var writer = new SandboxedWriter(sandbox.onHost(), ENDPOINTS)) {
            Map<String, Long> founders = writer.awaitVoters(3);

            configure(OPS, "test");
            for (String member : MEMBERS) {
                sandbox.run("docker-compose up --wait --no-deps " + member);
                assertThat(writer.awaitVoters(3)).isEqualTo(founders);
            }
            sandbox.awaitOutput("docker-compose logs m1", "event=feature_level_raised");

            injectFaults(writer, founders);

            runSection("Replace a lost volume");
            Map<String, Long> healed = writer.awaitVoters(3, founders.get("m2"));

            List<String> scaling = blocksOf("Add a member");
            Files.writeString(folder.resolve("compose.override.yaml"), scaling.getFirst());
            runBlock(scaling.get(1));
            assertThat(writer.awaitVoters(4)).containsKey("m4");
            runBlock(scaling.get(2));
            assertThat(writer.awaitVoters(3)).isEqualTo(healed);
        }
        Files.writeString(folder.resolve("members.env"), "ALTHING_ROOT_PASSWORD=secret\n");
        sandbox.run("docker-compose up --wait");
        assertThat(sandbox.run("curl -s 127.0.0.1:22379/v3/kv/range -d '{\"key\": \"YQ==\"}'"))
                .contains("user name is empty");
        sandbox.run("docker-compose exec -T m3 ctl put greeting hello");
    }

    private void injectFaults(SandboxedWriter writer, Map<String, Long> members) throws IOException {
        // Each member is hit once, so the leader is hit too. The engine restarts the container.
        for (String member : MEMBERS) {
            String pid = sandbox.run("docker inspect -f {{.State.Pid}} althing-" + member + "-1");
            sandbox.run("kill -KILL " + pid + "; while kill -0 " + pid + "; do sleep 0.2; done");
            assertThat(writer.awaitVoters(3)).isEqualTo(members);
            sandbox.awaitOutput(
                    "docker-compose exec -T " + member + " /opt/althing/healthcheck readyz && echo =ready", "=ready");
        }
        // Compose does not find a paused container of Podman.
        sandbox.run("docker pause althing-m1-1");
        writer.awaitVoters(3);
        sandbox.run("docker unpause althing-m1-1");

        // Another container takes the address of the member that is cut off.
        sandbox.run("docker network disconnect althing_default althing-m3-1");
        sandbox.run("docker run -d --name other --network althing_default --entrypoint sleep althing:test infinity");
        writer.awaitVoters(3);
        sandbox.run("docker network connect --alias m3 althing_default althing-m3-1; docker rm -fv other");
        sandbox.awaitOutput("docker-compose exec -T m3 /opt/althing/healthcheck readyz && echo =ready", "=ready");

        sandbox.run("docker-compose kill; docker-compose down; docker-compose up --wait");
        assertThat(writer.awaitVoters(3)).isEqualTo(members);
    }

    private void runSection(String heading) throws IOException {
        for (String block : blocksOf(heading)) {
            runBlock(block);
        }
    }

    private void runBlock(String commands) throws IOException {
        sandbox.run(commands.replace("docker compose", "docker-compose"));
    }

    /// Returns the blocks of code in a section of the guide.
    private static List<String> blocksOf(String heading) throws IOException {
        String page = Files.readString(OPS.resolveSibling("docs/operate/compose.md"));
        String section = page.split("\n## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
        return Pattern.compile("(?s)```\\w+\n(.*?)```")
                .matcher(section)
                .results()
                .map((MatchResult block) -> block.group(1))
                .toList();
    }
}
