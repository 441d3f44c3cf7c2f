package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.althing.agent.AgentProcess;
import io.althing.agent.drift.DriftAgent;
import io.althing.agent.drift.DriftOptions;
import io.althing.agent.node.NodeAgent;
import io.althing.agent.node.NodeOptions;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Waiting;
import io.althing.client.error.AuthenticationException;
import io.althing.client.error.UnavailableException;
import io.althing.client.watch.Watch;
import io.althing.tasks.cluster.ClusterConnector;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The SDK, agents and the long commands of `ctl` keep working for longer than a token lives.
@Tag("extended")
@Timeout(180)
class LongLoginTest {
    private static final AlthingOptions ROOT = AlthingOptions.defaults().login("root", "r00t");

    private final TestCluster cluster = TestCluster.inJvm(1, "--bcrypt-cost=4", "--auth-token-ttl=4")
            .withProtocols("consul", "kubernetes", "terraform")
            .startAll()
            .enableAuthentication("r00t");
    private final List<Thread> commands = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        for (Thread command : commands) {
            command.interrupt();
            command.join();
        }
        cluster.close();
    }

    private CliRunner start(String command) {
        CliRunner runner =
                CliRunner.of(cluster).with("ALTHING_PASSWORD", "r00t").as("root");
        commands.add(Thread.ofVirtual().start(() -> runner.run((command + " --timeout=60").split(" "))));
        return runner;
    }

    /// Waits until all tokens that exist now have expired.
    private void awaitExpiry() {
        var auth = cluster.member(0).store().auth();
        var tokens = cluster.server(0).context().tokenProvider();
        String token = tokens.issue(auth, Objects.requireNonNull(auth.user("root")));
        Waiting.until(() -> catchThrowable(() -> tokens.verify(auth, token)) != null);
        // An entry records the time. Otherwise, a restart would make the tokens valid again for a moment.
        try (Althing fresh = cluster.connect(ROOT)) {
            fresh.kv().put("time", "").await();
        }
    }

    @Test
    void longCommandsAndSnapshotsLogInAgain() throws Exception {
        try (Althing root = cluster.connect(ROOT);
                Althing idle = cluster.connect(ROOT)) {
            CliRunner watch = start("watch key --rev=1");
            CliRunner audit = start("audit -f");
            CliRunner listener = start("elect chair --listen");
            CliRunner holder = start("lock job --ttl=60");
            root.kv().put("key", "first").await();
            Waiting.until(() -> !watch.out().isEmpty()
                    && !audit.out().isEmpty()
                    && !holder.out().isEmpty());
            Thread holding = commands.getLast();
            CliRunner waiter = start("lock job --ttl=60");
            awaitExpiry();
            // Open streams outlast their token. The restart makes the clients open them again.
            cluster.stop(0);
            cluster.restart(0);

            root.kv().put("key", "second").await();
            root.access().addRole("second").await();
            start("elect chair second");
            for (CliRunner each : List.of(watch, audit, listener)) {
                Waiting.until(() -> each.out().contains("second"));
            }
            assertThat(commands).allMatch(Thread::isAlive);
            assertThat(waiter.out()).isEmpty();
            holding.interrupt();
            Waiting.until(() -> !waiter.out().isEmpty());
            try (var snapshot = idle.maintenance().snapshot()) {
                assertThat(snapshot.writeTo(OutputStream.nullOutputStream(), _ -> {}))
                        .isPositive();
            }
        }
    }

    @Test
    void aWatchOutlastsALoginThatFindsNoMemberButNotANewPassword() {
        cluster.stop(0);
        try (Althing client = cluster.connect(ROOT.lazily().refusedTimeout(Duration.ofMillis(100)));
                var watch = client.watches().read(Watch.key("key"))) {
            assertThat(catchThrowable(() -> client.kv().get("key").await())).isInstanceOf(UnavailableException.class);
            cluster.restart(0);
            assertThat(watch.started()).isPositive();

            client.access().changePassword("root", "new").await();
            assertThat(catchThrowable(watch::next)).isInstanceOf(AuthenticationException.class);
        }
    }

    @Test
    @Tag("thorough")
    void agentsKeepWriting(@TempDir Path folder) throws Exception {
        var login = Map.of("ALTHING_AGENT_TOKEN", "root:r00t");
        Path files = Files.createDirectory(folder.resolve("files"));
        Files.writeString(files.resolve("main.tf"), "output \"a\" { value = 1 }");
        List<Integer> ports = FreePorts.take(3);
        var discovery = List.of(
                "--server=127.0.0.1:" + cluster.protocolPort(0, "consul"),
                "--config-dir=" + files,
                "--data-dir=" + folder.resolve("discovery"),
                "--http=127.0.0.1:" + ports.get(0),
                "--dns=127.0.0.1:" + ports.get(1),
                "--gossip=127.0.0.1:" + ports.get(2));
        String kubernetes = "http://127.0.0.1:" + cluster.protocolPort(0, "kubernetes");
        var node = List.of("--node", "--name=a", "--server=" + kubernetes, "--data-dir=" + folder.resolve("node"));
        var drift = List.of("--stack=" + files, "--name=a", "--server=" + cluster.url(0), "--interval-seconds=1");
        try (Althing root = cluster.connect(ROOT);
                var http = HttpClient.newHttpClient();
                var workers =
                        new ClusterConnector().connect(cluster.url(0), Map.of("ALTHING_TASKS_USER", "root:r00t"));
                var _ = AgentProcess.start(discovery, login);
                var _ = NodeAgent.start(NodeOptions.parse(node, login))) {
            var state = HttpRequest.newBuilder(URI.create(cluster.url(0) + "/terraform/state/a"))
                    .POST(HttpRequest.BodyPublishers.ofString("{\"version\":4,\"serial\":1,\"lineage\":\"a\"}"));
            send(http, state);
            try (var _ = DriftAgent.start(DriftOptions.parse(drift, login))) {
                Waiting.until(() -> root.stack("a").describe().summary().drift().isPresent());
                awaitExpiry();

                awaitChange(() -> root.stack("a").describe().summary().drift());
            }
            int job = workers.startJob("app", List.of(), Map.of()).id();
            assertThat(workers.view(0, 0).job(job)).isPresent();
            var lease = HttpRequest.newBuilder(
                    URI.create(kubernetes + "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/a"));
            awaitChange(() -> send(http, lease));
            Files.writeString(files.resolve("web.hcl"), "service {\n name = \"web\"\n port = 1\n}");
            var view = root.services().subscribe("web");
            Waiting.until(() -> !view.instances().isEmpty());
        }
    }

    private static String send(HttpClient http, HttpRequest.Builder request) {
        return http.sendAsync(
                        request.setHeader("Authorization", "Bearer root:r00t").build(),
                        HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    private static void awaitChange(Supplier<?> value) {
        Object before = value.get();
        Polling.await("a change of " + before, Duration.ofMinutes(1), () -> !before.equals(value.get()));
    }
}
