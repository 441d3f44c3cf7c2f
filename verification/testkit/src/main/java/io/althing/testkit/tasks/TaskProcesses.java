package io.althing.testkit.tasks;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Starts worker agents and drivers as processes. Closing this object stops the processes that it
/// has started.
public final class TaskProcesses implements AutoCloseable {
    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    static final Duration LIMIT = Duration.ofMinutes(3);

    private final Path folder;
    private final String classPath;
    private final List<String> jvmOptions;
    private final List<Process> started = new ArrayList<>();

    /// Creates an instance that has started no process yet.
    ///
    /// @param folder the folder for data and logs
    /// @param classPath the class path of the tasks runtime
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
        return start(name, ChildProgram.of(command));
    }

    /// Waits until the agent with this name has joined its cluster for the first time.
    public void awaitAgent(String name) {
        Polling.await(name + " joins; see " + folder, LIMIT, () -> log(name).contains("event=workers_offered"));
    }

    /// Starts a process whose output is appended to the log with this name.
    public Process start(String name, ChildProgram program) throws IOException {
        Process process = program.logTo(folder.resolve(name + ".log")).start().process();
        started.add(process);
        return process;
    }

    public String log(String name) {
        try {
            return Files.readString(folder.resolve(name + ".log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns a driver program that uses Ray's API on Althing's runtime. The program is not
    /// started.
    ///
    /// @param address the address of the cluster; empty to run without a cluster
    /// @param code the folder with the program's classes
    public ChildProgram driver(String address, Path code, String mainClass, String... arguments) {
        List<String> command = new ArrayList<>(List.of(JAVA));
        command.addAll(jvmOptions);
        if (!address.isEmpty()) {
            command.addAll(List.of("-Dray.address=" + address, "-Dray.job.code-search-path=" + code));
        }
        command.addAll(List.of("-cp", classPath + File.pathSeparator + code, mainClass));
        command.addAll(List.of(arguments));
        return ChildProgram.of(command).limit(LIMIT);
    }

    @Override
    public void close() {
        started.forEach(Process::destroy);
        Polling.isTrueWithin(Duration.ofSeconds(5), () -> started.stream().noneMatch(Process::isAlive));
        started.stream().filter(Process::isAlive).forEach(ChildProgram::kill);
    }
}
