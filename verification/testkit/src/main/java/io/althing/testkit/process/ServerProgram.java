package io.althing.testkit.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Builds the commands that start a built Althing server, or its `ctl`, as a process.
public final class ServerProgram {

    private final Path folder;
    private final List<String> options;
    private final List<Path> plugins;

    private ServerProgram(Path folder, List<String> options, List<Path> plugins) {
        this.plugins = plugins;
        this.folder = folder;
        this.options = options;
    }

    /// Returns the program in a folder.
    ///
    /// @throws IllegalStateException if the folder contains no `althing.jar`
    public static ServerProgram in(Path folder) {
        if (!Files.exists(folder.resolve("althing.jar"))) {
            throw new IllegalStateException("no program in " + folder + ": build the server module first");
        }
        return new ServerProgram(folder, List.of(), List.of());
    }

    /// Returns the program in the folder that the system property `althing.program` names. The
    /// default is the server module's build output.
    public static ServerProgram ofProperty() {
        return in(Path.of(System.getProperty("althing.program", "programs/server/target/althing")));
    }

    /// Returns a copy with JVM options for processes that run for only seconds; see
    /// [ChildProgram#shortLived()].
    public ServerProgram forShortRuns() {
        return with(ChildProgram.SHORT_RUN, plugins);
    }

    /// Returns a copy with additional JVM options, which override all others, and with these
    /// additional entries on its class path.
    public ServerProgram with(List<String> jvmOptions, List<Path> classPath) {
        return new ServerProgram(
                folder, Stream.concat(options.stream(), jvmOptions.stream()).toList(), List.copyOf(classPath));
    }

    /// Returns the command line that starts the server as the launcher does, without the server's
    /// own arguments.
    ///
    /// @param more additional JVM options
    public List<String> javaCommand(List<String> more) throws IOException {
        return javaCommand("althing", more);
    }

    /// Returns the command line that starts `ctl` as the launcher does, without the arguments of
    /// `ctl`.
    public List<String> ctlCommand() throws IOException {
        return javaCommand("ctl", List.of());
    }

    /// Returns the class path that `althing classpath tasks` prints.
    public String tasksClassPath() throws IOException {
        return Files.readString(folder.resolve("tasks.classpath"))
                .strip()
                .replace("lib/", folder.toAbsolutePath().resolve("lib") + "/");
    }

    /// Returns the command line that runs a jar.
    ///
    /// @param name the name of the jar and of its ahead-of-time cache, without the extension
    private List<String> javaCommand(String name, List<String> more) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(Files.readAllLines(folder.resolve("jvm.options")));
        Path cache = folder.resolve(name + ".aot");
        if (isCurrent(cache)) {
            command.add("-XX:AOTCache=" + cache);
        }
        List<String> given = Stream.concat(more.stream(), options.stream()).toList();
        command.addAll(defaults(name.equals("althing"), given));
        command.addAll(given);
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

    /// Returns the collector and the heap that the launcher adds to the given options.
    private static List<String> defaults(boolean isMember, List<String> given) {
        List<String> heaps = given.stream()
                .filter(each -> each.matches("-Xmx.*|-XX:MaxRAM.*"))
                .toList();
        if (isMember && heaps.isEmpty()) {
            return List.of("-XX:MaxRAMPercentage=50", "-XX:ErgoHeapSizeLimit=1g");
        }
        boolean isSerial = !isMember || heaps.getLast().matches("-Xmx(1?\\d\\d|2[0-4]\\d|25[0-6])[mM]");
        boolean namesCollector = given.stream().anyMatch(each -> each.matches("-XX:\\+Use\\w+GC"));
        return isSerial && !namesCollector ? List.of("-XX:+UseSerialGC") : List.of();
    }

    /// Returns a program that runs the server with these arguments and a small heap. Standard error
    /// is merged into its output.
    public ChildProgram command(List<String> arguments) throws IOException {
        return asLaunched(List.of("-Xmx256m")).arguments(arguments);
    }

    /// Returns the server with the settings of the launcher and these JVM options, without
    /// arguments.
    public ChildProgram asLaunched(List<String> jvmOptions) throws IOException {
        return ChildProgram.of(javaCommand(jvmOptions))
                .environment("MALLOC_ARENA_MAX", System.getenv().getOrDefault("MALLOC_ARENA_MAX", "2"));
    }

    /// Returns whether the ahead-of-time cache exists and is not older than any jar. A stale cache
    /// would load the classes of an earlier build.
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

    /// Returns a program that runs `serve` and appends its output to `log`.
    public ChildProgram serve(Path log, List<String> flags) throws IOException {
        return command(List.of("serve")).arguments(flags).logTo(log);
    }

    /// Runs a command to its end and returns its output.
    public String run(List<String> arguments) throws IOException {
        return command(arguments).shortLived().run().output();
    }

    /// Starts a `serve` process with exactly these flags, for example to test that the server
    /// rejects them. The caller must stop the process.
    public static Process launch(Path log, List<String> flags) throws IOException {
        return ofProperty().forShortRuns().serve(log, flags).start().process();
    }
}
