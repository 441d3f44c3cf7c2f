package io.althing.testkit.process;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A program that a test runs as a child process. There are three ways to run it:
///
/// - [#run()] waits for its end, with a time limit, and returns its output.
/// - [#start()] runs it in the background, and writes its output to a file.
/// - [#startPiped()] runs it in the background, and the test reads its output as a stream.
///
/// ```java
/// String version = ChildProgram.of("git", "--version").run().orThrow();
/// try (RunningProgram server = ChildProgram.java(Server.class).start()) {
///     server.awaitOutput("listening");
/// }
/// ```
///
/// Standard error is part of the output unless you separate it. The methods that configure the
/// program change this object and return it. Not thread-safe.
public final class ChildProgram {
    /// The default timeout. It is long enough for a busy machine, so exceeding it counts as a
    /// failure.
    private static final Duration DEFAULT_LIMIT = Duration.ofSeconds(60);

    /// JVM options that save CPU time in short runs: use only the C1 compiler, generate no code for
    /// reflection, and map the cache of classes where its pointers fit.
    static final List<String> SHORT_RUN = List.of(
            // Members have several event loops in tests, also on a machine with two cores.
            "-Dalthing.eventLoops=2",
            "-XX:TieredStopAtLevel=1",
            "-Djdk.reflect.useNativeAccessorOnly=true",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:ArchiveRelocationMode=0");

    private final ProcessBuilder builder;
    private Duration limit = DEFAULT_LIMIT;
    private @Nullable Path log;
    private @Nullable String input;

    private ChildProgram(List<String> command) {
        builder = new ProcessBuilder(new ArrayList<>(command)).redirectErrorStream(true);
    }

    /// The exit code and output of a program that has ended.
    ///
    /// @param errors the standard error output if [#separateErrors()] or [#errorsTo(Path)] was
    ///     used; otherwise empty
    public record Result(List<String> command, int exitCode, String output, String errors) {
        /// Returns the output of a program that has succeeded.
        ///
        /// @throws IOException with the output, if the exit code is not 0
        public String orThrow() throws IOException {
            if (exitCode != 0) {
                throw new IOException(String.join(" ", command) + " ended with " + exitCode + ": " + output + errors);
            }
            return output;
        }
    }

    public static ChildProgram of(String... command) {
        return new ChildProgram(List.of(command));
    }

    public static ChildProgram of(List<String> command) {
        return new ChildProgram(command);
    }

    /// Creates a program from the path of its executable, such as a result of
    /// [ForeignPrograms#find(String)].
    public static ChildProgram of(Path program, String... arguments) {
        return of(program.toString()).arguments(arguments);
    }

    /// Creates a program that runs a tool of the current JDK, such as `java` or `jcmd`.
    public static ChildProgram jdk(String tool, String... arguments) {
        return of(Path.of(System.getProperty("java.home"), "bin", tool), arguments);
    }

    /// Creates a program that runs a main class in a new JVM, with the class path of this JVM.
    public static ChildProgram java(Class<?> main, String... arguments) {
        return jdk("java", "-cp", System.getProperty("java.class.path"), main.getName())
                .arguments(arguments);
    }

    /// Works like [#java], for a client of the SDK that should use little memory and CPU time.
    public static ChildProgram smallJvm(String mainClass) {
        return jdk("java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
                .arguments("--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED")
                .arguments("-cp", System.getProperty("java.class.path"), mainClass);
    }

    /// Appends arguments.
    public ChildProgram arguments(String... more) {
        return arguments(List.of(more));
    }

    /// Appends arguments.
    public ChildProgram arguments(List<String> more) {
        builder.command().addAll(more);
        return this;
    }

    /// Inserts options directly after `java`.
    public ChildProgram jvmOptions(String... options) {
        builder.command().addAll(1, List.of(options));
        return this;
    }

    /// Tunes a JVM that runs for only seconds, so that it uses a third less CPU time.
    public ChildProgram shortLived() {
        return jvmOptions(SHORT_RUN.toArray(String[]::new));
    }

    /// Prefixes the command with a wrapper command that runs it, such as `ip netns exec NAME`.
    public ChildProgram wrappedIn(List<String> wrapper) {
        builder.command().addAll(0, wrapper);
        return this;
    }

    /// Sets the working directory.
    public ChildProgram in(Path folder) {
        builder.directory(folder.toFile());
        return this;
    }

    public ChildProgram environment(String name, String value) {
        return environment(Map.of(name, value));
    }

    public ChildProgram environment(Map<String, String> variables) {
        builder.environment().putAll(variables);
        return this;
    }

    /// Removes the environment variables whose names match.
    public ChildProgram withoutEnvironment(Predicate<String> names) {
        builder.environment().keySet().removeIf(names);
        return this;
    }

    /// Sets the whole standard input for [#run()] and [#start()].
    public ChildProgram input(String text) {
        input = text;
        return this;
    }

    /// Appends the output of [#run()] and [#start()] to this file instead of a temporary one.
    public ChildProgram logTo(Path file) {
        log = file;
        return this;
    }

    /// Captures standard error apart from the output.
    public ChildProgram separateErrors() throws IOException {
        return errorsTo(temporaryFile());
    }

    /// Appends standard error to this file.
    public ChildProgram errorsTo(Path file) {
        builder.redirectErrorStream(false).redirectError(Redirect.appendTo(file.toFile()));
        return this;
    }

    /// Writes standard error to the standard error of this JVM.
    public ChildProgram inheritErrors() {
        builder.redirectErrorStream(false).redirectError(Redirect.INHERIT);
        return this;
    }

    /// Sets how long to wait for the program to exit or to print an expected text. The default is
    /// 60 s.
    public ChildProgram limit(Duration time) {
        limit = time;
        return this;
    }

    public List<String> command() {
        return List.copyOf(builder.command());
    }

    /// Returns a copy that can be changed without changing this program.
    public ChildProgram copy() {
        var copy = new ChildProgram(command()).withoutEnvironment(_ -> true).environment(builder.environment());
        copy.builder
                .directory(builder.directory())
                .redirectErrorStream(builder.redirectErrorStream())
                .redirectError(builder.redirectError());
        copy.limit = limit;
        copy.log = log;
        copy.input = input;
        return copy;
    }

    /// Runs the program and waits until it exits. Its standard input is empty unless [#input] has
    /// set it.
    ///
    /// @throws IOException if the program cannot start, or if it exceeds its time limit, in which
    ///     case it is killed
    public Result run() throws IOException {
        Path output = log == null ? Files.createTempFile("althing-program", ".txt") : log;
        try (RunningProgram running = start(output)) {
            running.process().getOutputStream().close();
            return running.awaitResult();
        } finally {
            if (log == null) {
                Files.delete(output);
            }
        }
    }

    /// Starts the program in the background. The caller must close the result.
    public RunningProgram start() throws IOException {
        return start(log == null ? temporaryFile() : log);
    }

    private RunningProgram start(Path output) throws IOException {
        builder.redirectOutput(Redirect.appendTo(output.toFile()));
        if (input != null) {
            builder.redirectInput(Files.writeString(temporaryFile(), input).toFile());
        }
        var errors = builder.redirectError().file();
        return new RunningProgram(command(), builder.start(), output, errors == null ? null : errors.toPath(), limit);
    }

    /// Starts the program with pipes for its input and output. The caller must read the output, and
    /// end the process.
    public Process startPiped() throws IOException {
        return builder.redirectInput(Redirect.PIPE)
                .redirectOutput(Redirect.PIPE)
                .start();
    }

    private static Path temporaryFile() throws IOException {
        Path file = Files.createTempFile("althing-program", ".txt");
        file.toFile().deleteOnExit();
        return file;
    }

    /// Waits for the end of a process, and returns its exit code.
    ///
    /// @throws AssertionError if it does not end within 60 s. It is then killed
    public static int awaitExit(Process process) {
        if (!endsWithin(process, DEFAULT_LIMIT)) {
            process.destroyForcibly();
            throw new AssertionError("the process did not end within " + DEFAULT_LIMIT.toSeconds() + " s");
        }
        return process.exitValue();
    }

    static boolean endsWithin(Process process, Duration limit) {
        try {
            return process.waitFor(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for process " + process.pid(), e);
        }
    }

    /// Kills a process and its descendants with SIGKILL, and waits for the end of the process.
    public static void kill(Process process) {
        List<ProcessHandle> descendants =
                (process.isAlive() ? process.descendants() : Stream.<ProcessHandle>empty()).toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }

    /// Sends a signal to a process. The threads of a process run on until the kernel schedules the
    /// one that handles `STOP`, so on Linux this method waits until all of them have stopped.
    ///
    /// @param signal such as `STOP`, `CONT` or `INT`
    public static void signal(long pid, String signal) throws IOException {
        of("sh", "-c", "kill -" + signal + " " + pid).run().orThrow();
        if (signal.equals("STOP") && pid != ProcessHandle.current().pid()) {
            Polling.await("the pause of process " + pid, () -> isStopped(pid));
        }
    }

    private static boolean isStopped(long pid) {
        File[] threads = new File("/proc/" + pid + "/task").listFiles();
        try {
            for (File thread : threads == null ? new File[0] : threads) {
                String status = Files.readString(thread.toPath().resolve("stat"), StandardCharsets.ISO_8859_1);
                // The state follows the name in parentheses. These are the states of stopped and ended threads.
                if ("TtZX".indexOf(status.charAt(status.lastIndexOf(')') + 2)) < 0) {
                    return false;
                }
            }
            return true;
        } catch (IOException _) {
            // A thread has ended since the listing, so look again.
            return false;
        }
    }
}
