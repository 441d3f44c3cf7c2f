package io.althing.testkit.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A built server program, and how to start it as a process.
public final class ServerProgram {

    private final Path folder;
    private final List<String> options;
    private final List<Path> plugins;

    private ServerProgram(Path folder, List<String> options, List<Path> plugins) {
        this.plugins = plugins;
        this.folder = folder;
        this.options = options;
    }

    /// @throws IllegalStateException if the folder contains no program
    public static ServerProgram in(Path folder) {
        if (!Files.exists(folder.resolve("althing.jar"))) {
            throw new IllegalStateException("no program in " + folder + ": build the server module first");
        }
        return new ServerProgram(folder, List.of(), List.of());
    }

    /// The program that the property `althing.program` names.
    public static ServerProgram ofProperty() {
        return in(Path.of(System.getProperty("althing.program", "programs/server/target/althing")));
    }

    /// The same program for processes that run for seconds; see [ChildProgram#shortLived()].
    public ServerProgram forShortRuns() {
        return with(ChildProgram.SHORT_RUN, plugins);
    }

    /// The same program with more JVM options, which override all others, and with these additional
    /// entries on its class path.
    public ServerProgram with(List<String> jvmOptions, List<Path> classPath) {
        return new ServerProgram(
                folder, Stream.concat(options.stream(), jvmOptions.stream()).toList(), List.copyOf(classPath));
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
        command.addAll(more);
        command.addAll(options);
        Path jar = folder.resolve(name + ".jar");
        if (plugins.isEmpty()) {
            command.addAll(List.of("-jar", jar.toString()));
        } else {
            List<String> entries = Stream.concat(Stream.of(jar), plugins.stream())
                    .map(Path::toString)
                    .toList();
            command.addAll(List.of("-cp", String.join(File.pathSeparator, entries), "io.althing.server.Main"));
        }
        return command;
    }

    /// A process with a small heap that runs a command, with standard error in standard output.
    public ChildProgram command(List<String> arguments) throws IOException {
        return ChildProgram.of(javaCommand(List.of("-Xmx256m")))
                .arguments(arguments)
                .environment("MALLOC_ARENA_MAX", "2");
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
    public ChildProgram serve(Path log, List<String> flags) throws IOException {
        return command(List.of("serve")).arguments(flags).logTo(log);
    }

    /// Runs a command to its end and returns its output.
    public String run(List<String> arguments) throws IOException {
        return command(arguments).shortLived().run().output();
    }
}
