package io.althing.agent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.feature.kubernetes.object.ObjectJson;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ProcessRuntimeTest {
    private final Path folder;
    private @Nullable PrivateView view;
    private final CompletableFuture<Long> printed = new CompletableFuture<>();

    ProcessRuntimeTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private ProcessRuntime runtime(String name) throws Exception {
        return new ProcessRuntime(folder.resolve(name), "/usr/bin:/bin");
    }

    private RunningContainer start(String script, Map<String, Path> mounts) throws Exception {
        Map<String, ContainerSpec.Mount> volumes = new TreeMap<>();
        mounts.forEach((path, each) -> volumes.put(path, new ContainerSpec.Mount(each, each, false)));
        var spec = new ContainerSpec(
                "id",
                ObjectJson.object(),
                List.of("sh", "-c"),
                List.of(script),
                Map.of(),
                "",
                folder.resolve("root"),
                volumes,
                Privileges.INHERITED,
                view);
        return runtime("own").start(spec, output -> {
            var numbers = new Scanner(output, StandardCharsets.UTF_8);
            while (numbers.hasNextLong()) {
                printed.complete(numbers.nextLong());
            }
        });
    }

    private boolean isPrintedRunning() {
        return ProcessHandle.of(printed.join()).filter(ProcessTrees::isRunning).isPresent();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aDaemonEndsWithItsContainer() throws Exception {
        assertThat(start("sleep 600 & echo $!; exit 7", Map.of()).exit().join()).isEqualTo(7);
        assertThat(isPrintedRunning()).isFalse();
    }

    @Test
    void theNextAgentKillsOnlyWhatItsPredecessorHasLeft() throws Exception {
        RunningContainer container = start("env -i sleep 600 & echo $!; wait", Map.of());
        printed.join();
        assertThat(runtime("other").removeLeftovers()).isZero();
        assertThat(runtime("own").removeLeftovers()).isEqualTo(2);
        container.exit().join();
        assertThat(isPrintedRunning()).isFalse();
    }

    /// Starts a daemon that leaves its parent and erases its environment, as Valkey does. It holds a
    /// lock for as long as it runs.
    private RunningContainer startHiddenDaemon(String then) throws Exception {
        assumeTrue(
                runtime("own").obstacleToViews(folder.resolve("test")).isEmpty(),
                "this machine allows no user namespaces");
        view = new PrivateView("pod", Files.createFile(folder.resolve("hosts")), null, folder.resolve("view"));
        RunningContainer container = start("(flock 9; env -i setsid sleep 90 &) 9>../lock; " + then, Map.of());
        printed.join();
        return container;
    }

    private boolean isDaemonRunning() throws Exception {
        return ContainerLauncher.outputOf(
                        new ProcessBuilder("sh", "-c", "flock -n lock true || echo held").directory(folder.toFile()))
                .equals("held");
    }

    @Test
    @Tag("extended")
    void aHiddenDaemonEndsWithItsContainer() throws Exception {
        RunningContainer container = startHiddenDaemon("echo $$; exec sleep 90");
        assertThat(isDaemonRunning()).isTrue();
        container.exec(List.of("sh", "-c", "kill " + printed.join()), Duration.ofMinutes(1));
        assertThat(container.exit().join()).isEqualTo(143);
        assertThat(isDaemonRunning()).isFalse();
    }

    @Test
    @Tag("extended")
    void theNextAgentKillsAHiddenDaemon() throws Exception {
        RunningContainer container = startHiddenDaemon("echo $$; exec sleep 90");
        assertThat(isDaemonRunning()).isTrue();
        runtime("own").removeLeftovers();
        assertThat(isDaemonRunning()).isFalse();
        container.exit().join();
    }

    @Test
    @Tag("extended")
    void aProgramInNamespacesShutsDownWithItsOwnExitCode() throws Exception {
        RunningContainer container = startHiddenDaemon("trap 'exit 5' TERM; (echo $$; exec sleep 90) & wait");
        container.terminate();
        assertThat(container.exit().join()).isEqualTo(5);
    }

    @Test
    void aRecordDoesNotNameALaterProcessWithTheSameId() {
        assertThat(ProcessContainer.recorded(ProcessHandle.current().pid() + " 1000"))
                .isEmpty();
    }

    @Test
    void aCommandThatHangsTimesOut() throws Exception {
        RunningContainer container = start("sleep 600", Map.of());
        assertThatThrownBy(() -> container.exec(List.of("sleep", "600"), Duration.ofMillis(50)))
                .hasMessageContaining("timed out");
        container.kill();
        container.exit().join();
    }

    @Test
    void mountsChangeNothingOutsideOfTheRoot() throws Exception {
        Path host = Files.createDirectory(folder.resolve("host"));
        Files.createFile(host.resolve("kept"));
        assertThatThrownBy(() -> start("", Map.of("/../host/link", host)))
                .hasMessageContaining("must not contain '..'");
        assertThatThrownBy(() -> start("", Map.of("/a", host, "/a/b", host)))
                .hasMessageContaining("within another mountPath");
        assertThatThrownBy(() -> start("", Map.of("a", host, "/a/b", host))).isInstanceOf(ContainerException.class);
        PodFiles.delete(folder.resolve("root"));
        assertThat(host.toFile().list()).containsExactly("kept");
    }
}
