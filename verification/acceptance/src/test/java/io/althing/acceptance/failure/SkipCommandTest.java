package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.acceptance.failure.HaltingFeature.Defect;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.kv.Get;
import io.althing.platform.feature.Feature;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The steps of `docs/operate/troubleshooting.md` for a command or an object that stops members,
/// with [HaltingFeature].
@Timeout(600)
class SkipCommandTest {
    private static final int HALTED = 70;
    private static final Pattern BLOCKED = Pattern.compile("althing_apply_blocked\\{name=\"(.+)\"} 1");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private TestCluster cluster;

    @TempDir
    Path root;

    private void start(int members) throws Exception {
        Path services = Files.createDirectories(root.resolve("plugin/META-INF/services"));
        Files.writeString(services.resolve(Feature.class.getName()), HaltingFeature.class.getName());
        URI classes = HaltingFeature.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI();
        cluster = TestCluster.ofProcesses(root, members);
        cluster.withPlugins(root.resolve("plugin"), Path.of(classes));
        cluster.withJvmOptions("-D" + HaltingFeature.TRIGGER + "=" + root);
        cluster.startAll();
    }

    @AfterEach
    void stop() {
        http.shutdownNow();
        members().forEach(cluster::kill);
        cluster.close();
    }

    private IntStream members() {
        return IntStream.range(0, cluster.size());
    }

    /// Restarts members that exit, as a supervisor does, until the condition is true.
    private void superviseUntil(String what, BooleanSupplier condition) {
        Polling.await(what, Duration.ofMinutes(5), () -> {
            members().forEach(cluster::restart);
            return condition.getAsBoolean();
        });
    }

    /// Returns the status and the text of a page, or an empty string if there is no response.
    private String page(int member, String path) {
        var request = HttpRequest.newBuilder(URI.create(cluster.url(member) + path))
                .timeout(Duration.ofSeconds(30))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) -> failure == null ? response.statusCode() + " " + response.body() : "")
                .join();
    }

    /// Returns the command at which a member is blocked, or an empty string.
    private String blockedAt(int member) {
        Matcher sample = BLOCKED.matcher(page(member, "/metrics"));
        return sample.find() ? sample.group(1) : "";
    }

    /// On a busy machine, a member can also be stuck for a while before it runs out of memory.
    private boolean isBlockedForGood(int member, Defect defect) {
        return (defect == Defect.LOOP || page(member, "/readyz").contains("event=apply_held"))
                && !blockedAt(member).isEmpty();
    }

    private ChildProgram.Result ctl(String... arguments) throws IOException {
        return ChildProgram.of(ServerProgram.ofProperty().ctlCommand())
                .arguments(arguments)
                .arguments("--timeout", "30")
                .shortLived()
                .limit(Duration.ofMinutes(3))
                .environment("ALTHING_ENDPOINTS", String.join(",", cluster.urls()))
                .run();
    }

    private void grantAndRevoke(long lease) throws Exception {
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
    void aMemberNamesAndSkipsTheStepThatExhaustsItsMemoryOrHangs() throws Exception {
        start(1);
        grantAndRevoke(HaltingFeature.THROWS);
        Polling.await("a counted failure", () -> cluster.metric(0, "althing_apply_failures_total") == 1);

        grantAndRevoke(HaltingFeature.EXHAUSTS_MEMORY);
        superviseUntil("a member that stays up", () -> isBlockedForGood(0, Defect.MEMORY));
        String step = blockedAt(0);
        assertThat(page(0, "/livez")).startsWith("200 ");
        assertThat(page(0, "/readyz")).startsWith("503 ").contains(step);
        assertThat(ctl("doctor").output()).contains("ctl skip-command " + step);
        assertThat(ctl("skip-command", step, "--yes").orThrow()).contains("these members skip the command");
        cluster.awaitServing(0);
        assertThat(cluster.metric(0, "althing_leases")).isZero();

        grantAndRevoke(HaltingFeature.HANGS);
        Polling.await("a stuck member", () -> blockedAt(0).endsWith(":200:d"));
        assertThat(page(0, "/livez")).startsWith("503 ");
        assertThat(ctl("skip-command", blockedAt(0), "--yes").orThrow()).contains("start them again");
        assertThat(ChildProgram.awaitExit(cluster.process(0))).isEqualTo(HALTED);
        cluster.startAll();
        assertThat(cluster.metric(0, "althing_leases")).isZero();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("thorough")
    void oneCommandOfCtlSkipsAFatalCommandOnThreeMembers(Defect defect) throws Exception {
        start(3);
        cluster.enableAuthentication("secret");
        Files.createFile(root.resolve(defect.name()));
        superviseUntil("members that stay up", () -> members().allMatch(each -> isBlockedForGood(each, defect)));
        String step = blockedAt(0);
        members().forEach(member -> {
            assertThat(page(member, "/livez")).startsWith(defect == Defect.LOOP ? "503 " : "200 ");
            assertThat(page(member, "/readyz")).startsWith("503 ").contains(step);
        });
        assertThat(ctl("doctor", "--user", "root:secret").output()).contains("ctl skip-command " + step);
        assertRefused(AlthingOptions.defaults(), step, "user name is empty");
        assertRefused(login("wrong"), step, "authentication failed");

        cluster.kill(2);
        assertRefused(login("secret"), step, "--ignore-absent");
        assertThat(ctl("skip-command", step, "--yes", "--ignore-absent", "--user", "root:secret")
                        .orThrow())
                .contains("learn the decision when they connect");

        superviseUntil(
                "ready members",
                () -> members().allMatch(each -> page(each, "/readyz").startsWith("200 ")));
        cluster.awaitEqualStates();
        try (Althing althing = cluster.connect(login("secret"))) {
            assertThat(count(althing, "before")).isOne();
            assertThat(count(althing, "after")).isOne();
        }
    }

    private static AlthingOptions login(String password) {
        return AlthingOptions.defaults().login("root", password);
    }

    private void assertRefused(AlthingOptions options, String step, String reason) {
        try (Althing althing =
                cluster.connect(options.timeout(Duration.ofSeconds(30)).lazily())) {
            assertThatThrownBy(
                            () -> althing.membership().skipCommand(step, false).await())
                    .hasMessageContaining(reason);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("thorough")
    void allMembersLeaveAFatalObjectAloneUntilItChanges(Defect defect) throws Exception {
        start(3);
        int first = cluster.leader();
        try (Althing althing = cluster.connect()) {
            var _ = althing.kv().put("object", defect.name()).future();
            if (defect == Defect.LOOP) {
                superviseUntil("a stuck controller", () -> page(first, "/livez").contains("controller_stuck"));
                superviseUntil("the key of the object", () -> count(althing, "althing/crashes/") == 1);
                cluster.kill(first);
            }
            superviseUntil("a halted object", () -> count(althing, "halted/") > 0);
            cluster.startAll();
            List<Process> processes = members().mapToObj(cluster::process).toList();
            for (var member : althing.membership().list().await()) {
                try (Althing leader =
                        Althing.connect(List.of(cluster.url(cluster.leader())), AlthingOptions.defaults())) {
                    leader.maintenance().moveLeader(member.id()).await();
                }
                Polling.await("a pass of " + member.name(), () -> count(althing, "halted/" + member.name()) == 1);
            }
            assertThat(count(althing, "done")).isZero();

            althing.kv().put("object", "harmless").await();
            Polling.await(
                    "work on the changed object",
                    () -> count(althing, "done") == 1 && count(althing, "althing/crashes/") == 0);
            assertThat(processes).allMatch(Process::isAlive);
        }
    }

    /// Returns the number of keys with a prefix, or -1 while the cluster does not respond.
    private static long count(Althing althing, String prefix) {
        return althing.kv()
                .get(Get.prefix(prefix).countOnly())
                .future()
                .handle((found, failure) -> failure == null ? found.count() : -1)
                .join();
    }
}
