package io.althing.testkit.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A built server program, and how to start it as a process.
public final class ServerProgram {
    private static final long END_SECONDS = 60;

    /// Only the first JIT compiler, and no generated code for reflection.
    private static final List<String> SHORT_RUN =
            List.of("-XX:TieredStopAtLevel=1", "-Djdk.reflect.useNativeAccessorOnly=true");

    private final Path folder;
    private final List<String> options;

    private ServerProgram(Path folder, List<String> options) {
        this.folder = folder;
        this.options = options;
    }

    /// @throws IllegalStateException if the folder contains no program
    public static ServerProgram in(Path folder) {
        if (!Files.exists(folder.resolve("althing.jar"))) {
            throw new IllegalStateException("no program in " + folder + ": build the server module first");
        }
        return new ServerProgram(folder, List.of());
    }

    /// The program that the property `althing.program` names.
    public static ServerProgram ofProperty() {
        return in(Path.of(System.getProperty("althing.program", "programs/server/target/althing")));
    }

    /// The same program for processes that run for seconds; see [#shortLived(ProcessBuilder)].
    public ServerProgram forShortRuns() {
        return new ServerProgram(folder, SHORT_RUN);
    }

    /// The command line that starts the program like the launcher does, up to its arguments.
    ///
    /// @param more additional JVM options
    public List<String> javaCommand(List<String> more) throws IOException {
        return javaCommand("althing", more);
    }

    /// The command line that starts `ctl` like the launcher does, up to its arguments.
    public List<String> ctlCommand() throws IOException {
        return javaCommand("ctl", List.of());
    }

    /// The class path that `althing classpath tasks` prints.
    public String tasksClassPath() throws IOException {
        return Files.readString(folder.resolve("tasks.classpath"))
                .strip()
                .replace("lib/", folder.toAbsolutePath().resolve("lib") + "/");
    }

    /// @param name of the jar and its ahead-of-time cache
    private List<String> javaCommand(String name, List<String> more) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(Files.readAllLines(folder.resolve("jvm.options")));
        Path cache = folder.resolve(name + ".aot");
        if (isCurrent(cache)) {
            command.add("-XX:AOTCache=" + cache);
        }
        command.addAll(options);
        command.addAll(more);
        command.addAll(List.of("-jar", folder.resolve(name + ".jar").toString()));
        return command;
    }

    /// A process with a small heap that runs a command, with standard error in standard output.
    public ProcessBuilder command(List<String> arguments) throws IOException {
        List<String> command = javaCommand(List.of("-Xmx256m"));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("MALLOC_ARENA_MAX", "2");
        return builder;
    }

    /// A cache of an earlier build would load its classes.
    private boolean isCurrent(Path cache) throws IOException {
        if (!Files.exists(cache)) {
            return false;
        }
        FileTime made = Files.getLastModifiedTime(cache);
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path jar :
                    files.filter(file -> file.toString().endsWith(".jar")).toList()) {
                if (Files.getLastModifiedTime(jar).compareTo(made) > 0) {
                    return false;
                }
            }
        }
        return true;
    }

    /// A process that runs `serve` and appends its output to a log.
    public ProcessBuilder serve(Path log, List<String> flags) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("serve"));
        arguments.addAll(flags);
        return command(arguments).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    }

    /// Adapts a command for a JVM that runs for seconds: with these options it uses a third
    /// less CPU.
    public static ProcessBuilder shortLived(ProcessBuilder java) {
        java.command().addAll(1, SHORT_RUN);
        return java;
    }

    /// Runs a command to its end and returns its output.
    public String run(List<String> arguments) throws IOException {
        Process process = shortLived(command(arguments)).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        awaitEnd(process);
        return output;
    }

    /// Returns the exit code.
    ///
    /// @throws AssertionError if it does not end in time
    public static int awaitEnd(Process process) {
        try {
            if (!process.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError("the process did not end within " + END_SECONDS + " s");
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
