package io.althing.acceptance.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.Etcdctl;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// `./althing ctl` as a process: exit codes, pipes, and SIGTERM.
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class CtlTest {
    @TempDir
    private static Path root;

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /// The program that the launcher starts, with the libraries of a client only.
    private ChildProgram ctl(String... arguments) throws IOException {
        return ChildProgram.of(ServerProgram.ofProperty().ctlCommand())
                .arguments(arguments)
                .shortLived()
                .environment("ALTHING_ENDPOINTS", cluster.url(0))
                .environment("LC_ALL", "C.UTF-8");
    }

    private static String output(Process process) throws IOException {
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void pipesKeepBytesAndExitCodesShowTheOutcome() throws IOException {
        byte[] bytes = {0, (byte) 0xff, '\n', 'x'};
        Process put = ctl("put", "Schlüssel", "-").startPiped();
        try (OutputStream in = put.getOutputStream()) {
            in.write(bytes);
        }
        assertThat(output(put)).startsWith("written at revision ");
        assertThat(ChildProgram.awaitExit(put)).isZero();
        Process get = ctl("get", "Schlüssel", "--raw").startPiped();
        assertThat(get.getInputStream().readAllBytes()).isEqualTo(bytes);
        assertThat(ChildProgram.awaitExit(get)).isZero();
        Process missing = ctl("get", "nothing").startPiped();
        assertThat(output(missing))
                .isEqualTo("althing: there is no key 'nothing'; `althing ctl ls` shows what there is\n");
        assertThat(ChildProgram.awaitExit(missing)).isEqualTo(1);
        Process all = ctl("del", "--prefix", "").startPiped();
        all.getOutputStream().close();
        assertThat(output(all)).contains("there is no terminal to ask at");
        assertThat(ChildProgram.awaitExit(all)).isEqualTo(2);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void anArgumentThatTheLocaleGarblesIsRefused() throws IOException {
        var result = ctl("put", "colour")
                .wrappedIn(List.of("sh", "-c", "exec \"$@\" \"$(printf 'gr\\303\\274n')\"", "-"))
                .environment("LC_ALL", "not_INSTALLED.UTF-8")
                .run();

        assertThat(result.output()).contains("could not decode", "LC_ALL=C.UTF-8");
        assertThat(result.exitCode()).isEqualTo(2);
    }

    @Test
    void transactionsHaveTheFormatsOfEtcdctl() throws IOException {
        Etcdctl.assumeInstalled();
        String script = """
                mod("same/1") > "0"
                value("same/1") = "a \\x62"

                get --prefix same/
                put 'same/2' "line\\ttab"
                del nothing

                put never x

                """;
        Etcdctl etcdctl = new Etcdctl(List.of(cluster.url(0)));
        etcdctl.run("put", "same/1", "a b");
        etcdctl.run("put", "same/2", "line\ttab");
        Process ctl = ctl("txn").startPiped();
        try (OutputStream in = ctl.getOutputStream()) {
            in.write(script.getBytes(StandardCharsets.UTF_8));
        }
        String answer = output(ctl);
        assertThat(answer).startsWith("SUCCESS\n\nsame/1\na b\nsame/2\n").isEqualTo(etcdctl.runWith(script, "txn"));
        assertThat(ChildProgram.awaitExit(ctl)).isZero();
    }

    @Test
    void anUnreachableClusterIsReportedInOneLine() throws IOException {
        Process lost = ctl("get", "k", "--endpoints", "unreachable.invalid:2379", "--timeout", "2")
                .startPiped();
        String said = output(lost);
        assertThat(said).startsWith("althing: ").contains("unreachable.invalid").contains("--endpoints");
        assertThat(said.lines()).hasSize(1);
        assertThat(ChildProgram.awaitExit(lost)).isEqualTo(1);
    }

    @Test
    void aStoppedLockEndsItsCommandAndIsReleasedAtOnce() throws Exception {
        Path pid = root.resolve("pid");
        String script = "echo $$ > " + pid + ".part; mv " + pid + ".part " + pid + "; exec sleep 600";
        Process lock =
                ctl("lock", "job", "--ttl", "60", "--", "sh", "-c", script).startPiped();
        Polling.await("the command runs", () -> Files.exists(pid));
        ProcessHandle command =
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
        assertThat(command.isAlive()).isTrue();
        lock.destroy();
        assertThat(lock.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(command.isAlive()).isFalse();
        Process next = ctl("lock", "job", "--wait", "0", "--", "true").startPiped();
        assertThat(output(next)).isEmpty();
        assertThat(ChildProgram.awaitExit(next))
                .as("not held for the rest of the 60 s")
                .isZero();
    }
}
