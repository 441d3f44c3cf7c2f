package io.althing.acceptance.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.althing.server.CtlRunner;
import io.althing.testkit.MemberPages;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// The commands of `./althing` that a new user needs first.
@ExtendWith(LauncherPorts.class)
class LauncherTest {
    static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    private record Ended(int exitCode, String out, String error) {}

    @TempDir
    Path root;

    private Path data;

    @BeforeEach
    void begin() throws IOException {
        data = root.toRealPath().resolve("cluster");
    }

    @AfterEach
    void stopLauncherClusters() throws Exception {
        if (data != null && Files.exists(data)) {
            launcher("down", "--data", data.toString(), "--erase");
        }
    }

    private Ended launcher(String... arguments) throws Exception {
        return program(CHECKOUT.resolve("althing"), arguments);
    }

    private Ended program(Path program, String... arguments) throws Exception {
        ChildProgram.Result result = ChildProgram.of(program, arguments)
                .in(root)
                .separateErrors()
                .environment(LauncherPorts.SHORT_LIVED)
                // Neither the contexts nor the last cluster of the user who runs the tests.
                .environment("XDG_CONFIG_HOME", root.toString())
                .environment("XDG_STATE_HOME", root.toString())
                .limit(Duration.ofMinutes(8))
                .run();
        return new Ended(result.exitCode(), result.output(), result.errors());
    }

    @Test
    void theCollectorOfAMemberFollowsItsHeapAndTheOptionsOfTheUserWin() throws Exception {
        assertThat(jvmFlags("-XX:ActiveProcessorCount=1")).contains("-XX:+UseG1GC", "-XX:ErgoHeapSizeLimit=1073741824");
        assertThat(jvmFlags("-Xmx256m")).contains("-XX:+UseSerialGC");
        assertThat(jvmFlags("-Xmx64m -Xmx8g")).contains("-XX:+UseG1GC", "-XX:MaxHeapSize=8589934592");
        assertThat(jvmFlags("-XX:MaxRAM=8g -XX:MaxRAMPercentage=25")).contains("-XX:MaxHeapSize=2147483648");
        assertThat(jvmFlags("-Xmx128m -XX:+UseZGC")).contains("-XX:+UseZGC").doesNotContain("AOTCache");
    }

    /// Returns the flags that the JVM of `serve` has with these options of the user.
    private String jvmFlags(String options) throws Exception {
        return ChildProgram.of(CHECKOUT.resolve("althing"), "serve")
                .environment("ALTHING_JVM_OPTIONS", options + " -XX:+PrintCommandLineFlags -version")
                .limit(Duration.ofMinutes(5))
                .run()
                .output();
    }

    @Test
    void aClusterStartsShowsItsStatusAndStops() throws Exception {
        Ended up = launcher("up", "--members", "3", "--detach", "--data", data.toString());
        assertThat(up.exitCode()).as(up.error()).isZero();
        assertThat(up.out())
                .contains("127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379", "Try:", "./althing down --data " + data)
                .contains("./althing ctl put greeting hello")
                .doesNotContain("etcdctl");

        Ended status = launcher("status", "--data", data.toString());
        assertThat(status.exitCode()).as(status.error()).isZero();
        assertThat(status.out()).contains("m1", "m2", "m3");
        assertThat(status.out().lines().filter(line -> line.contains(" leader ")))
                .hasSize(1);
        assertThat(status.out().lines().filter(line -> line.contains(" follower ")))
                .hasSize(2);

        Ended again = launcher("up", "--detach", "--data", data.toString());
        assertThat(again.exitCode()).isEqualTo(1);
        assertThat(again.error())
                .startsWith("althing: already running in " + data)
                .hasLineCount(1);
        Ended elsewhere =
                launcher("up", "--detach", "--data", root.resolve("other").toString());
        assertThat(elsewhere.exitCode()).isEqualTo(1);
        assertThat(elsewhere.error())
                .contains("port 2379, needed by m1, is taken", "./althing down --data " + data)
                .hasLineCount(1);

        Ended demo = launcher("demo");
        assertThat(demo.exitCode()).isEqualTo(1);
        assertThat(demo.error()).contains("port 2379, needed by m1, is taken by the cluster in " + data);

        Process bystander = ChildProgram.of("sleep", "600").startPiped();
        try {
            // A recorded pid that another process has by now is left alone.
            String member = Files.readString(data.resolve("m2.pid"), StandardCharsets.UTF_8)
                    .trim();
            Files.writeString(data.resolve("m2.pid"), Long.toString(bystander.pid()));
            assertThat(launcher("down", "--data", data.toString()).out()).isEqualTo("Stopped m1 m3.\n");
            assertThat(bystander.isAlive()).isTrue();
            Files.writeString(data.resolve("m2.pid"), member);
            assertThat(launcher("down", "--data", data.toString()).out()).isEqualTo("Stopped m2.\n");
        } finally {
            bystander.destroyForcibly();
        }
        assertThat(launcher("down", "--data", data.toString()).out())
                .isEqualTo("Nothing was running in " + data + ".\n");
        assertThat(launcher("down", "--data", data.toString(), "--erase").out()).contains("Erased " + data);
        assertThat(data).doesNotExist();
    }

    @Test
    @Tag("thorough")
    void everyMemberServesEveryProtocol() throws Exception {
        Ended up = launcher("up", "--members", "3", "--detach", "--data", data.toString());
        assertThat(up.exitCode()).as(up.error()).isZero();
        assumeFalse(up.error().contains("is taken by another process"), up.error());
        assertThat(up.out())
                .contains(
                        "connect string 127.0.0.1:2181,127.0.0.1:12181,127.0.0.1:22181\n",
                        "CONSUL_HTTP_ADDR=127.0.0.1:8500 or 127.0.0.1:18500 or 127.0.0.1:28500\n",
                        "name server 127.0.0.1:8600 or 127.0.0.1:18600 or 127.0.0.1:28600\n",
                        "serverAddr=127.0.0.1:8848,127.0.0.1:18848,127.0.0.1:28848\n",
                        "apollo.meta=http://127.0.0.1:8080,http://127.0.0.1:18080,http://127.0.0.1:28080\n",
                        "https://127.0.0.1:6443 or https://127.0.0.1:16443 or https://127.0.0.1:26443\n",
                        "grouplist=127.0.0.1:8091;127.0.0.1:18091;127.0.0.1:28091\n",
                        "namesrvAddr=127.0.0.1:9876;127.0.0.1:19876;127.0.0.1:29876\n",
                        "endpoints 127.0.0.1:8081;127.0.0.1:18081;127.0.0.1:28081\n");
        Polling.await(
                "Apollo's clients learn of all members",
                () -> Stream.of(":8080/", ":18080/", ":28080/")
                        .allMatch(MemberPages.page("http://127.0.0.1:18080", "/services/config")::contains));

        assertThat(launcher("stop", "m1", "--kill", "--data", data.toString()).exitCode())
                .isZero();
        assertThat(launcher("ctl", "put", "without", "endpoints").out()).startsWith("written at revision");
        assertThat(launcher("ctl", "snapshot", "save", "any.db").out()).startsWith("saved any.db");
        for (int port : List.of(2181, 8500, 8600, 8080, 8848, 9848, 6443, 8091, 6379, 8081, 9876)) {
            new Socket("127.0.0.1", 10_000 + port).close();
            new Socket("127.0.0.1", 20_000 + port).close();
        }
        Polling.await(
                "Consul's API serves without m1",
                () -> MemberPages.page("http://127.0.0.1:28500", "/v1/catalog/services?consistent")
                        .startsWith("{"));
        Polling.await("Apollo's clients are not sent to m1", () -> {
            String services = MemberPages.page("http://127.0.0.1:18080", "/services/config");
            return services.contains(":28080/") && !services.contains(":8080/");
        });
    }

    @Test
    @Tag("thorough")
    void theShopOfTheDemoPassesItsChecksWhenTheLeaderIsKilled() throws Exception {
        Ended demo = launcher("demo", "--seconds", "6", "--kill-every", "2");

        assertThat(demo.exitCode()).as(demo.out() + demo.error()).isZero();
        assumeFalse(demo.error().contains("is taken by another process"), demo.error());
        assertThat(demo.out())
                .contains("http://127.0.0.1:2379/ui/", "serverAddr=127.0.0.1:8848,", "Killed the leader", " is back")
                .containsPattern("Nothing failed: all \\d+ scenes passed their checks. Leaders killed: 1")
                .containsPattern("RocketMQ +([1-9]\\d*) placed = \\1 shipped")
                .containsPattern("SDK +([1-9]\\d*) placed = \\1 shipped")
                .containsPattern("Jedis +[1-9]\\d* times held, 0 times by two")
                .containsPattern("Curator +[1-9]\\d* times held, 0 times by two")
                .contains("Nacos", "Apollo", "Seata", "jetcd", "consul-api")
                .doesNotContain("left out");
        assertThat(Stream.of(2379, 22379, 32379)).allMatch(LauncherPorts::isFree);
        assertThat(Path.of(demo.out().replaceFirst("(?s).*?logs are in (\\S+).*", "$1")))
                .doesNotExist();
    }

    @Test
    @Tag("thorough")
    void aClusterWithAuthenticationStartsAgain() throws Exception {
        assertThat(launcher("up", "--detach", "--data", data.toString()).exitCode())
                .isZero();
        CtlRunner.output("user", "add", "root:secret");
        CtlRunner.output("user", "grant-role", "root", "root");
        CtlRunner.output("auth", "enable");
        launcher("down", "--data", data.toString());

        Ended up = launcher("up", "--detach", "--data", data.toString());
        assertThat(up.exitCode()).as(up.error()).isZero();
        assertThat(launcher("status", "--data", data.toString()).out())
                .contains("authentication is on: give --user NAME")
                .doesNotContain("unreachable");
        assertThat(launcher("status", "--data", data.toString(), "--user", "root:secret")
                        .out())
                .contains(" leader ");
        assertThat(launcher("status", "--data", data.toString(), "--user", "root:guess")
                        .out())
                .contains("refuses: etcdserver: authentication failed");
        launcher("stop", "m1", "--kill", "--data", data.toString());
        Ended started = launcher("start", "m1", "--data", data.toString());
        assertThat(started.exitCode()).as(started.error()).isZero();
    }

    @Test
    void aLinkNamedEtcdBehavesLikeEtcd() throws Exception {
        Path etcd = Files.createSymbolicLink(root.resolve("etcd"), CHECKOUT.resolve("althing"));
        Ended version = program(etcd, "--version");
        assertThat(version.exitCode()).as(version.error()).isZero();
        assertThat(version.out().lines().findFirst().orElseThrow()).matches("etcd Version: 3\\.\\d+\\.\\d+");

        Ended misspelt = program(etcd, "--nmae", "x");
        assertThat(misspelt.exitCode()).isEqualTo(2);
        assertThat(misspelt.error()).contains("unknown flag --nmae; did you mean name?");

        Path log = root.resolve("etcd.log");
        Process member = ChildProgram.of(etcd)
                .in(root)
                .logTo(log)
                .environment(LauncherPorts.SHORT_LIVED)
                .start()
                .process();
        try {
            Polling.await(
                    "etcd's usual port serves",
                    () -> MemberPages.page("http://127.0.0.1:2379", "/health").contains("\"true\""));
            Polling.await(
                    "the log has etcd's text",
                    () -> contentOf(log.toFile()).contains("ready to serve client requests"));
            assertThat(root.resolve("default.etcd")).isDirectory();
            assertThat(LauncherPorts.isFree(2380)).isFalse();
        } catch (AssertionError e) {
            throw new AssertionError(Files.readString(log), e);
        } finally {
            member.destroy();
            assertThat(member.waitFor(30, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(member.exitValue()).isZero();
    }

    @Test
    @Tag("thorough")
    void upPassesTheSettingsOfServeAndStartKeepsThem() throws Exception {
        Ended up = launcher(
                "up", "--detach", "--data", data.toString(), "--protocols", "redis,seata", "--listen=127.0.0.2");
        assertThat(up.exitCode()).as(up.error()).isZero();
        assertThat(up.out())
                .contains("redis://127.0.0.2:6379", "grouplist=127.0.0.2:8091")
                .doesNotContain("apollo");
        launcher("stop", "m1", "--data", data.toString());
        Files.delete(data.resolve("m1.log"));
        assertThat(launcher("start", "m1", "--data", data.toString()).exitCode())
                .isZero();
        assertThat(data.resolve("m1.log"))
                .content()
                .contains("tcp://127.0.0.2:6379")
                .doesNotContain("protocol=apollo");
    }

    @Test
    @Tag("thorough")
    void upLoadsInitialDataAndSetsThePasswordOfRoot() throws Exception {
        Files.writeString(root.resolve("topics.txt"), "orders queues=2\n");
        Files.writeString(root.resolve("password"), "first-secret\n");

        // The paths are relative to the working directory of `up`.
        Ended up = launcher(
                "up", "--detach", "--data", data.toString(), "--init", "topics.txt", "--root-password-file=password");

        assertThat(up.exitCode()).as(up.error()).isZero();
        assertThat(launcher("status", "--data", data.toString()).out())
                .contains("authentication is on: give --user NAME");
        Ended topics = launcher("ctl", "topic", "list", "--user", "root:first-secret");
        assertThat(topics.out()).as(topics.error()).contains("orders");
    }

    @Test
    void wrongArgumentsAreReportedAndNothingStarts() throws Exception {
        assertMisused("no member takes it", "unknown flag --frobnicate", "up", "--frobnicate");
        assertMisused("'up' sets it", "up chooses --name itself", "up", "--name=a");
        assertMisused("no number", "--members must be a number from 1 to 7, not '9'.", "up", "--members", "9");
        assertMisused("no value", "--data needs a folder.", "up", "--data");
        assertMisused("'down' does not take it", "down does not know 'all'.", "down", "all");
        Ended stopped = launcher("status", "--data", data.toString());
        assertThat(stopped.exitCode()).isEqualTo(1);
        assertThat(stopped.error()).isEqualTo("althing: no cluster in " + data + "; start one with './althing up'.\n");
        Files.createDirectory(data);
        Files.writeString(data.resolve("diary"), "mine");
        Ended foreign = launcher("up", "--detach", "--data", data.toString());
        assertThat(foreign.error()).contains("is not a data folder of Althing");
        assertThat(launcher("down", "--erase", "--data", data.toString()).error())
                .contains("nothing was changed");
        assertThat(data.resolve("diary")).hasContent("mine");
    }

    @Test
    void itPrintsItsVersionAndTheHelpOfEachCommand() throws Exception {
        assertThat(launcher("--version").out()).matches("althing \\d+\\.\\d+\\.\\d+\\S*\n");
        assertThat(launcher("stop", "--help").out())
                .startsWith("  stop m1 [--kill]")
                .hasLineCount(1);
        assertThat(launcher("status", "--help").out()).contains("--data DIR", "--endpoints", "with TLS if needed");
        assertMisused("no such command", "unknown command 'eat'.", "eat", "--help");
        assertMisused("ctl is missing", "'put' is a command of ctl: write './althing ctl put'.", "put", "a", "b");
    }

    private void assertMisused(String why, String line, String... arguments) throws Exception {
        Ended ended = launcher(arguments);
        assertThat(ended.exitCode()).as(why).isEqualTo(2);
        assertThat(ended.error()).as(why).startsWith("althing: " + line);
        assertThat(root.resolve(".althing")).doesNotExist();
    }

    @Test
    @Tag("thorough")
    void theSimulatorRunsWithTheLauncher() throws Exception {
        Ended ended = launcher("sim", "--seed", "9", "--trace");
        assertThat(ended.exitCode).as(ended.error).isZero();
        assertThat(ended.out).contains("LEADS term", "client 1", "passed: ");

        Ended misused = launcher("sim", "--sede", "7");
        assertThat(misused.exitCode).isEqualTo(2);
        assertThat(misused.out).contains("unknown flag: --sede").contains("usage: ./althing sim");
    }
}
