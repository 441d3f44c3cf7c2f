package io.althing.agent.node.runtime;

import static io.althing.agent.node.runtime.CommandProcesses.onThread;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A running container that consists of a main process and all processes that it starts.
final class ProcessContainer implements RunningContainer {
    private static final System.Logger LOG = System.getLogger(ProcessContainer.class.getName());
    private static final long POLL_MILLIS = 50;
    private static final Duration OUTPUT_WAIT = Duration.ofSeconds(2);

    /// The tolerance for comparing start times of a process. The start time is computed from the
    /// boot time, which shifts when the clock is adjusted.
    private static final long START_TOLERANCE_MILLIS = 2_000;

    private final ContainerLauncher launcher;
    private final Map<String, String> environment;
    private final Path directory;
    private final String marker;
    private final Path record;
    private final PrivateView.@Nullable Holder holder;
    private final CompletableFuture<Integer> exit = new CompletableFuture<>();
    private final CountDownLatch killed = new CountDownLatch(1);
    private final Set<ProcessHandle> known = ConcurrentHashMap.newKeySet();
    private volatile boolean isTerminating;
    private volatile long pid;

    /// @param record the file that stores the pid and start time, so that the next agent can find
    ///     and kill a leftover process
    /// @param holder the owner of the container's namespaces; null if it has none
    ProcessContainer(
            ContainerLauncher launcher,
            Map<String, String> environment,
            Path directory,
            String marker,
            Path record,
            PrivateView.@Nullable Holder holder) {
        this.holder = holder;
        this.launcher = launcher;
        this.environment = environment;
        this.directory = directory;
        this.marker = marker;
        this.record = record;
    }

    void start(List<String> command, Consumer<InputStream> output) throws IOException {
        // Pipe the output through cat. The JDK closes the pipe of a process when the process ends, which would kill
        // children that still print while they shut down. The pipe of cat stays open until the last child has
        // ended.
        var copy = new ProcessBuilder("cat").redirectError(ProcessBuilder.Redirect.DISCARD);
        copy.environment().clear();
        List<Process> pipeline = ProcessBuilder.startPipeline(List.of(builder(command), copy));
        Process main = pipeline.getFirst();
        pid = main.pid();
        known.add(main.toHandle());
        try {
            Files.writeString(record, pid + " " + startMillis(main.toHandle()));
        } catch (IOException e) {
            kill();
            throw e;
        }
        Thread reader = onThread(() -> output.accept(pipeline.getLast().getInputStream()));
        var _ = main.onExit().thenRun(() -> onThread(() -> awaitEnd(main.exitValue(), pipeline.getLast(), reader)));
    }

    /// Returns the process that the content of a record file names. The result is empty if the
    /// process has ended or its pid was reused.
    static Optional<ProcessHandle> recorded(String record) {
        if (!record.matches("\\d{1,18} \\d{1,18}")) {
            return Optional.empty();
        }
        int space = record.indexOf(' ');
        long startMillis = Long.parseLong(record.substring(space + 1));
        return ProcessHandle.of(Long.parseLong(record.substring(0, space)))
                .filter(each -> startMillis > 0 && Math.abs(startMillis(each) - startMillis) < START_TOLERANCE_MILLIS);
    }

    private static long startMillis(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    }

    private ProcessBuilder builder(List<String> command) throws IOException {
        List<String> resolved = new ArrayList<>(command);
        resolved.set(0, program(command.getFirst()));
        return launcher.builder(resolved, environment, directory)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true);
    }

    /// Finds a program on the container's `PATH`. The JDK would search the agent's `PATH` instead.
    private String program(String name) throws IOException {
        String path = environment.getOrDefault("PATH", "");
        boolean isSearched = !name.contains("/");
        return (isSearched ? Stream.of(path.split(":")) : Stream.of(""))
                .map(each -> directory.resolve(each).resolve(name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst()
                .orElseThrow(() -> new IOException("exec: \"" + name + "\": executable file not found "
                        + (isSearched ? "in $PATH (" + path + ")" : "on the node, or not executable")))
                .toString();
    }

    private void awaitEnd(int code, Process copy, Thread reader) {
        try {
            boolean isKilled = false;
            while (isTerminating && !isKilled && known.stream().anyMatch(ProcessTrees::isRunning)) {
                isKilled = killed.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
            }
            kill();
            if (!reader.join(OUTPUT_WAIT)) {
                copy.toHandle().destroyForcibly();
                reader.join(OUTPUT_WAIT);
            }
            Files.deleteIfExists(record);
        } catch (IOException | InterruptedException e) {
            LOG.log(System.Logger.Level.WARNING, "event=process_not_cleaned_up reason=\"{0}\"", e.toString());
        } finally {
            exit.complete(code);
        }
    }

    @Override
    public String id() {
        return "process://" + pid;
    }

    @Override
    public CompletableFuture<Integer> exit() {
        return exit;
    }

    @Override
    public ExecResult exec(List<String> command, Duration timeout) throws IOException, InterruptedException {
        if (command.isEmpty()) {
            throw new IOException("the command is empty");
        }
        return CommandProcesses.await(builder(command).start(), command, timeout);
    }

    @Override
    public Process open(List<String> command, boolean hasTerminal) throws IOException {
        Process process = builder(hasTerminal ? CommandProcesses.withTerminal(command) : command)
                .redirectInput(ProcessBuilder.Redirect.PIPE)
                .redirectErrorStream(false)
                .start();
        known.removeIf(each -> !each.isAlive());
        known.add(process.toHandle());
        if (killed.getCount() == 0) {
            kill();
        }
        return process;
    }

    @Override
    public void terminate() {
        Set<ProcessHandle> all = ProcessTrees.find(known, marker);
        if (holder != null) {
            // The agent's own children only wait for the programs, and must live to report their exit codes.
            all.remove(holder.init());
            ProcessHandle.current().children().forEach(all::remove);
        }
        known.addAll(all);
        isTerminating = true;
        all.forEach(ProcessHandle::destroy);
    }

    @Override
    public void kill() {
        if (holder != null) {
            holder.kill();
        }
        ProcessTrees.kill(known, marker);
        killed.countDown();
    }
}
