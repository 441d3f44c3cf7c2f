package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.client.Althing;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceInstance.Health;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The commands `services` and `agents`.
@AlthingTest
@Timeout(60)
class ServicesTest {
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

    @Test
    void anInstanceIsRegisteredDrainedAndRemoved() {
        ran("services", "register", "web", "[::1]:80", "--id", "web-1", "--tag", "v2", "--label", "zone=a");
        assertThat(ran("services", "list", "web").out()).contains("web", "v2");
        assertThat(ran("services", "show", "web").out()).contains("web-1", "[::1]:80", "up", "passing", "sdk-web");
        assertThat(ran("services", "drain", "web", "web-1").out()).contains("all subscribers know it");
        assertThat(ran("services", "show", "web", "-o", "json").out())
                .contains("\"state\":\"draining\"", "\"labels\":{\"zone\":\"a\"}");
        ran("services", "set-state", "web", "web-1", "up");
        assertThat(cliRunner.run("services", "deregister", "web", "web-1").err())
                .contains("use --yes to confirm");
        ran("services", "deregister", "web", "web-1", "--yes");
        assertThat(cliRunner.run("services", "show", "web").err()).contains("there is no service web");
    }

    @Test
    void aRemovalSaysHowToUndoIt() {
        ran("services", "register", "undone", "10.0.0.1:80", "--id", "one");
        assertThat(ran("services", "deregister", "undone", "one", "--yes").err())
                .contains("`ctl revert undone");
        List<String> revisions = ran("log", "undone").lines().stream()
                .filter(line -> line.startsWith("revision "))
                .map(line -> line.split(" ", -1)[1])
                .toList();
        assertThat(cliRunner.run("revert", "undone", revisions.getFirst()).err())
                .contains("is a deletion", "revert to revision " + revisions.get(1));
        ran("revert", "undone", revisions.get(1));
        ran("services", "deregister", "undone", "one", "--yes");
    }

    @Test
    void mistakesAreExplained() {
        assertThat(cliRunner.run("services", "register", "web", "10.0.0.1").err())
                .contains("the address must be HOST:PORT");
        assertThat(cliRunner.run("services", "drain", "web", "none").err()).contains("has no instance none");
        assertThat(cliRunner
                        .run("services", "set-state", "web", "none", "asleep")
                        .err())
                .contains("asleep");
    }

    @Test
    void aFailingCheckAndTheSubscribersAreShown(TestCluster cluster) {
        try (Althing althing = cluster.connect()) {
            var registration = althing.services()
                    .register(InstanceOptions.of("jobs", "10.0.0.1", 80))
                    .started()
                    .await();
            registration.report(Health.CRITICAL, "the queue is full").await();
            althing.services().subscribe("jobs").started().await();

            assertThat(ran("services", "show", "jobs").out())
                    .contains("10.0.0.1:80: reported by the program is critical: the queue is full");
            assertThat(ran("services", "subscribers", "jobs").out()).contains("127.0.0.1");
        }
    }

    @Test
    void changesAreShown() {
        ran("services", "register", "late", "10.0.0.1:80");
        assertThat(ran("services", "watch", "late", "--count", "1").out()).contains("added", "10.0.0.1:80", "up");
    }

    @Test
    void nodesAreListed() {
        ran("services", "register", "web", "10.0.0.1:80");
        assertThat(cliRunner.run("agents").err()).contains("there are no agents");
        assertThat(ran("agents", "--all").out()).contains("sdk-web", "passing");
    }
}
