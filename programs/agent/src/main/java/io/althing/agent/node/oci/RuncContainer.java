package io.althing.agent.node.oci;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.agent.node.runtime.CommandProcesses;
import io.althing.agent.node.runtime.ContainerSpec;
import io.althing.agent.node.runtime.PodFiles;
import io.althing.agent.node.runtime.RunningContainer;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// One run of a container. Its *bundle* is the folder with its configuration and the files that it
/// changes in its image. `runc` stays in the foreground, and passes on the output and the exit code.
final class RuncContainer implements RunningContainer {
    private static final System.Logger LOG = System.getLogger(RuncContainer.class.getName());
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final int ERROR_BYTES_MAX = 2 << 10;

    /// The kubelet reads as much of a termination message.
    private static final int MESSAGE_BYTES_MAX = 4 << 10;

    /// Mounts the root and each `subPath`, in a mount namespace that ends with `runc`. The shared lock
    /// shows the next agent that a container may still start or run.
    ///
    /// A pod can replace a part of a `subPath` with a link at any time. So the path is resolved in a
    /// mount where the kernel follows no links.
    private static final String LAUNCH = """
        cd "$1"
        exec 9<../../running.lock
        flock --shared 9
        mkdir -m 755 rootfs changes work
        mount -n -t overlay -o "lowerdir=$2,upperdir=changes,workdir=work,nodev" overlay rootfs
        shift 2
        while [ "$1" != -- ]; do
          mkdir "$1.volume"
          mount -n --bind -o nosymfollow "$2" "$1.volume"
          findmnt -O nosymfollow "$1.volume" >/dev/null || { echo 'a subPath needs Linux 5.10'; exit 1; }
          part=$1.volume/$3
          [ -e "$part" ] || (umask 0; mkdir -p "$part") || { echo 'a subPath must not contain a link'; exit 1; }
          if [ -d "$part" ]; then mkdir "$1"; else touch "$1"; fi
          mount -n --no-canonicalize --bind "$part" "$1"
          mount -n -o remount,bind,symfollow "$1"
          shift 3
        done
        shift
        exec "$@"
        """;

    private final HostPrograms programs;
    private final String name;
    private final Path bundle;
    private final Path states;
    private final CompletableFuture<Integer> exit = new CompletableFuture<>();
    private volatile Optional<ProcessHandle> init = Optional.empty();
    private volatile Optional<ProcessHandle> foreground = Optional.empty();
    private volatile String stopSignal = "";
    private volatile boolean wasOutOfMemory;
    private volatile String message = "";

    RuncContainer(HostPrograms programs, String name) {
        this.programs = programs;
        this.name = name;
        this.bundle = programs.directory().resolve("bundles").resolve(name);
        this.states = programs.directory().resolve("states");
    }

    private List<String> runc(String... arguments) {
        List<String> command = new ArrayList<>(List.of("runc", "--root", states.toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    /// Returns when the container's program has started.
    ///
    /// @param mounts the mounts by their destination, with each parent before its children
    void start(
            LinuxNamespaces pod,
            ImageStore.Unpacked image,
            RuncConfiguration configuration,
            Map<Path, ContainerSpec.Mount> mounts,
            Consumer<InputStream> output)
            throws IOException {
        stopSignal = image.settings().path("StopSignal").asText("SIGTERM");
        List<String> command = new ArrayList<>(List.of("nsenter", "--mount=" + pod.path("mnt"), "unshare", "--mount"));
        command.addAll(List.of(
                "sh",
                "-ec",
                LAUNCH,
                "launch",
                bundle.toString(),
                bundle.relativize(image.root()).toString()));
        mounts.forEach((destination, mount) -> {
            Path source = mount.source();
            if (!source.equals(mount.volume())) {
                String part = "subpath" + command.size();
                command.addAll(List.of(
                        part,
                        mount.volume().toString(),
                        mount.volume().relativize(source).toString()));
                source = bundle.resolve(part);
            }
            configuration.bind(destination.toString(), source, mount.isReadOnly());
        });
        command.add("--");
        command.addAll(runc("run", "--keep", "--pid-file=pid", name));
        try {
            Files.write(Files.createDirectories(bundle).resolve("config.json"), configuration.bytes());
            PodFiles.setMode(Files.createFile(messageFile()), "rw-rw-rw-");
            Process process = builder(command).start();
            foreground = Optional.of(process.toHandle());
            init = ProcessHandle.of(awaitPid(process));
            CommandProcesses.onThread(() -> {
                output.accept(process.getInputStream());
                int code = process.onExit().join().exitValue();
                wasOutOfMemory = code != 0 && hasOutOfMemoryEvent();
                message = readMessage();
                removeCompletely();
                exit.complete(code);
            });
        } catch (IOException e) {
            removeCompletely();
            throw e;
        }
    }

    /// Returns the file for the container's termination message. [#start] creates it.
    Path messageFile() {
        return bundle.resolve("termination-log");
    }

    private String readMessage() {
        try (InputStream in = Files.newInputStream(messageFile())) {
            return new String(in.readNBytes(MESSAGE_BYTES_MAX), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "the termination message cannot be read: " + e;
        }
    }

    @Override
    public String terminationMessage() {
        return message;
    }

    @Override
    public Optional<Path> changedFiles() {
        return Optional.of(bundle);
    }

    private ProcessBuilder builder(List<String> command) {
        return programs.builder(command).redirectInput(new File("/dev/null")).redirectErrorStream(true);
    }

    private long awaitPid(Process process) throws IOException {
        Path file = bundle.resolve("pid");
        long endNanos = System.nanoTime() + START_TIMEOUT.toNanos();
        while (process.isAlive() && Files.notExists(file) && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
        if (Files.exists(file)) {
            return Long.parseLong(Files.readString(file).strip());
        } else if (process.isAlive()) {
            CommandProcesses.kill(process);
            throw new IOException("runc has not started the container in " + START_TIMEOUT.toSeconds() + " s");
        }
        throw new IOException(
                new String(process.getInputStream().readNBytes(ERROR_BYTES_MAX), StandardCharsets.UTF_8).strip());
    }

    /// Reads the counter of the container's cgroup, in version 1 or 2.
    private boolean hasOutOfMemoryEvent() {
        try {
            JsonNode groups = ObjectJson.MAPPER
                    .readTree(states.resolve(name, "state.json").toFile())
                    .path("cgroup_paths");
            Path events = groups.has("memory")
                    ? Path.of(groups.path("memory").asText(), "memory.oom_control")
                    : Path.of(groups.path("").asText(), "memory.events");
            return Files.readAllLines(events).stream().anyMatch(line -> line.matches("oom_kill [1-9]\\d*"));
        } catch (IOException _) {
            // The cgroup is gone, so the exit code is all that is known.
            return false;
        }
    }

    /// Kills all processes of the container, and deletes its cgroups and its bundle.
    synchronized void remove() throws IOException {
        if (Files.exists(states.resolve(name))) {
            programs.run(runc("delete", "--force", name));
        }
        programs.delete(bundle);
    }

    /// Retries until it succeeds, because no successor may start while a process could be left.
    private void removeCompletely() {
        while (true) {
            try {
                remove();
                return;
            } catch (IOException e) {
                LOG.log(System.Logger.Level.WARNING, "event=container_not_removed reason=\"{0}\"", e.toString());
                LockSupport.parkNanos(Duration.ofSeconds(10).toNanos());
            }
        }
    }

    @Override
    public String id() {
        return "runc://" + name;
    }

    @Override
    public CompletableFuture<Integer> exit() {
        return exit;
    }

    @Override
    public boolean wasOutOfMemory() {
        return wasOutOfMemory;
    }

    @Override
    public ExecResult exec(List<String> command, Duration timeout) throws IOException, InterruptedException {
        return CommandProcesses.await(builder(execWords(command, false)).start(), command, timeout);
    }

    @Override
    public Process open(List<String> command, boolean hasTerminal) throws IOException {
        return programs.builder(execWords(command, hasTerminal)).start();
    }

    private List<String> execWords(List<String> command, boolean hasTerminal) {
        List<String> words =
                hasTerminal ? runc("exec", "--tty", "--env=TERM=xterm", "--", name) : runc("exec", "--", name);
        words.addAll(command);
        return hasTerminal ? CommandProcesses.withTerminal(words) : words;
    }

    @Override
    public void terminate() {
        try {
            programs.run(runc("kill", "--", name, stopSignal));
        } catch (IOException _) {
            // The container has ended, or its image names an unknown signal.
            init.ifPresent(ProcessHandle::destroy);
        }
    }

    @Override
    public synchronized void kill() {
        try {
            programs.run(runc("delete", "--force", name));
            // runc waits for the end of the output, which the container may have passed to another container.
            foreground.ifPresent(each ->
                    CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS).execute(each::destroyForcibly));
        } catch (IOException _) {
            // The machine may be unable to start another process.
            init.ifPresent(ProcessHandle::destroyForcibly);
        }
    }
}
