package io.althing.acceptance.failure;

import static io.althing.acceptance.failure.CrashTest.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.feature.Feature;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The steps of `docs/operate/troubleshooting.md` for a command that stops all members, with
/// [HaltingFeature].
class SkipCommandTest {
    private static final int HALTED = 70;

    @TempDir
    Path root;

    private TestCluster cluster(int members) throws Exception {
        Path services = Files.createDirectories(root.resolve("plugin/META-INF/services"));
        Files.writeString(services.resolve(Feature.class.getName()), HaltingFeature.class.getName());
        URI classes = HaltingFeature.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI();
        var cluster = TestCluster.ofProcesses(root, members);
        cluster.withPlugins(root.resolve("plugin"), Path.of(classes));
        cluster.withJvmOptions("-D" + HaltingFeature.TRIGGER + "=" + root.resolve("trigger"));
        return cluster;
    }

    /// Returns the value of the flag in the first line of this event.
    private static Optional<String> advice(TestCluster cluster, int member, String event) {
        try {
            return Files.readAllLines(cluster.log(member)).stream()
                    .filter(line -> line.contains("event=" + event + " index="))
                    .map(line -> line.replaceFirst(".*--skip-command=(\\S+).*", "$1"))
                    .findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the status and the text of `/livez`, or an empty string if there is no response.
    private static String liveness(TestCluster cluster, HttpClient http) {
        var live = HttpRequest.newBuilder(URI.create(cluster.url(0) + "/livez")).build();
        return http.sendAsync(live, HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) -> failure == null ? response.statusCode() + " " + response.body() : "")
                .join();
    }

    private static void grantAndRevoke(TestCluster cluster, HttpClient http, long lease) throws Exception {
        var body = HttpRequest.BodyPublishers.ofString("{\"ID\":" + lease + ",\"TTL\":600}");
        var request = HttpRequest.newBuilder().POST(body);
        String calls = cluster.url(0) + "/v3/lease/";
        var discard = HttpResponse.BodyHandlers.discarding();
        assertThat(http.send(request.uri(URI.create(calls + "grant")).build(), discard)
                        .statusCode())
                .isEqualTo(200);
        request.POST(HttpRequest.BodyPublishers.ofString("{\"ID\":" + lease + "}"));
        var _ = http.sendAsync(request.uri(URI.create(calls + "revoke")).build(), discard);
    }

    @Test
    @Tag("thorough")
    void threeMembersGoOnWithoutTheCommandThatOverflowsTheirStacks() throws Exception {
        try (TestCluster cluster = cluster(3).startAll()) {
            int leader = cluster.leader();
            Files.createFile(root.resolve("trigger"));
            assertThat(ChildProgram.awaitExit(cluster.process(leader))).isEqualTo(HALTED);

            cluster.withEnvironment(
                    "ALTHING_SKIP_COMMAND",
                    advice(cluster, leader, "apply_halted").orElseThrow());
            IntStream.range(0, 3).forEach(cluster::kill);
            cluster.startAll();

            cluster.awaitEqualStates();
            try (Client client = Client.builder().endpoints(cluster.url(0)).build()) {
                assertThat(client.getKVClient().get(bytes("before")).get().getCount())
                        .isOne();
                assertThat(client.getKVClient().get(bytes("after")).get().getCount())
                        .isOne();
            }
        }
    }

    @Test
    void aMemberNamesTheStepThatFailsExhaustsItsMemoryOrHangs() throws Exception {
        try (TestCluster cluster = cluster(1).startAll();
                HttpClient http = HttpClient.newHttpClient()) {
            grantAndRevoke(cluster, http, HaltingFeature.THROWS);
            Polling.await("a counted failure", () -> cluster.metric(0, "althing_apply_failures_total") == 1);

            grantAndRevoke(cluster, http, HaltingFeature.EXHAUSTS_MEMORY);
            ChildProgram.awaitExit(cluster.process(0));
            for (int restart = 0; restart < 2; restart++) {
                cluster.restart(0);
                ChildProgram.awaitExit(cluster.process(0));
            }
            String step = advice(cluster, 0, "apply_interrupted").orElseThrow();
            cluster.restart(0);
            Polling.await(
                    "a member that stays up", () -> liveness(cluster, http).startsWith("503 "));
            assertThat(liveness(cluster, http)).contains("--skip-command=" + step);
            cluster.kill(0);
            cluster.withEnvironment("ALTHING_SKIP_COMMAND", step);
            cluster.startAll();
            assertThat(cluster.metric(0, "althing_leases")).isZero();

            var live = HttpRequest.newBuilder(URI.create(cluster.url(0) + "/livez"))
                    .build();
            assertThat(http.send(live, HttpResponse.BodyHandlers.ofString()).statusCode())
                    .isEqualTo(200);
            grantAndRevoke(cluster, http, HaltingFeature.HANGS);
            Polling.await("a stuck member", () -> cluster.metric(0, "althing_apply_stuck") == 1);
            assertThat(http.send(live, HttpResponse.BodyHandlers.ofString()).statusCode())
                    .isEqualTo(503);
            assertThat(advice(cluster, 0, "apply_stuck").orElseThrow()).endsWith(":200:d");
            http.shutdownNow();
        }
    }

    @Test
    @Tag("thorough")
    void aControllerLeavesAnObjectAloneThatHasTwiceExhaustedTheMemory() throws Exception {
        try (TestCluster cluster = cluster(1).startAll()) {
            Files.createFile(root.resolve("greedy"));
            ChildProgram.awaitExit(cluster.process(0));
            cluster.restart(0);
            ChildProgram.awaitExit(cluster.process(0));
            cluster.startAll();

            try (Client client = Client.builder().endpoints(cluster.url(0)).build()) {
                Polling.await(
                        "the controller goes on",
                        () -> client.getKVClient().get(bytes("halted")).join().getCount() == 1);
            }
            assertThat(Files.readString(cluster.log(0)))
                    .contains("event=controller_interrupted work=\"halting/greedy\" crashes=2");
        }
    }

    @Test
    @Tag("thorough")
    void aMemberStaysUpAfterACommandHasOverflowedItsStackAtTwoRestarts() throws Exception {
        try (TestCluster cluster = cluster(1).startAll();
                HttpClient http = HttpClient.newHttpClient()) {
            Files.createFile(root.resolve("trigger"));
            for (int restart = 0; restart < 3; restart++) {
                assertThat(ChildProgram.awaitExit(cluster.process(0))).isEqualTo(HALTED);
                cluster.restart(0);
            }
            Polling.await(
                    "a member that stays up", () -> liveness(cluster, http).startsWith("503 "));
            assertThat(advice(cluster, 0, "apply_halted")).isPresent();
            assertThat(Files.readString(cluster.log(0))).contains("event=apply_held");
        }
    }
}
