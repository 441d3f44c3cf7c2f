package io.althing.testkit.tasks;

import io.althing.testkit.process.Polling;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Starts agents that offer workers, and drivers. Closing it kills all with their descendants.
public final class TaskProcesses implements AutoCloseable {
    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    static final Duration LIMIT = Duration.ofMinutes(3);

    private final Path folder;
    private final String classPath;
    private final List<String> jvmOptions;
    private final List<Process> started = new ArrayList<>();

    /// @param folder for data and logs
    /// @param classPath of the runtime
    public TaskProcesses(Path folder, String classPath, List<String> jvmOptions) {
        this.folder = folder;
        this.classPath = classPath;
        this.jvmOptions = jvmOptions;
    }

    /// Starts `althing agent --workers`.
    ///
    /// @param wrapper the command that runs it, such as `ip netns exec NAME`; empty for none
    public Process startAgent(String name, List<String> wrapper, List<String> flags) throws IOException {
        List<String> command = new ArrayList<>(wrapper);
        command.add(JAVA);
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", classPath, "io.althing.tasks.cluster.WorkerAgent", "--name=" + name));
        command.add("--data-dir=" + folder.resolve(name));
        command.addAll(flags);
        return start(name, new ProcessBuilder(command));
    }

    /// Waits until the agent with this name has joined its cluster for the first time.
    public void awaitAgent(String name) {
        Polling.await(name + " joins; see " + folder, LIMIT, () -> log(name).contains("event=workers_offered"));
    }

    /// Starts a process whose output is appended to the log with this name.
    public Process start(String name, ProcessBuilder builder) throws IOException {
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(name + ".log").toFile()))
                .start();
        started.add(process);
        return process;
    }

    public String log(String name) {
        return read(folder.resolve(name + ".log"));
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the process of a program with Ray's API.
    ///
    /// @param address of the cluster; empty for none
    /// @param code the folder with the program's classes
    public ProcessBuilder driver(String address, Path code, String mainClass, String... arguments) {
        List<String> command = new ArrayList<>(List.of(JAVA));
        command.addAll(jvmOptions);
        if (!address.isEmpty()) {
            command.addAll(List.of("-Dray.address=" + address, "-Dray.job.code-search-path=" + code));
        }
        command.addAll(List.of("-cp", classPath + File.pathSeparator + code, mainClass));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command);
    }

    /// Runs a process to its end and returns its output.
    ///
    /// @throws IOException with the output if it fails or takes too long
    public static String outputOf(ProcessBuilder builder, Path folder) throws IOException {
        Path output = Files.createTempFile(folder, "driver", ".log");
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        if (!Polling.isTrueWithin(LIMIT, () -> !process.isAlive()) || process.exitValue() != 0) {
            kill(process);
            throw new IOException("the program has failed:\n" + read(output));
        }
        return read(output);
    }

    /// Kills a process and its descendants with SIGKILL.
    public static void kill(Process process) {
        Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList()
                .forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }

    @Override
    public void close() {
        started.forEach(Process::destroy);
        Polling.isTrueWithin(Duration.ofSeconds(5), () -> started.stream().noneMatch(Process::isAlive));
        started.stream().filter(Process::isAlive).forEach(TaskProcesses::kill);
    }
}
