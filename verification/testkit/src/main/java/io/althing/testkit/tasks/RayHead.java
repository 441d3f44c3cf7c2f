package io.althing.testkit.tasks;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.Polling;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Ray itself, from the wheel that `python3` can import. It is stopped by its process ids, because
/// `ray stop` kills processes by their names.
public final class RayHead implements AutoCloseable {
    private static final String FIND_JAR = "import importlib.util as u;"
            + " print(u.find_spec('ray').submodule_search_locations[0] + '/jars/ray_dist.jar')";

    /// Ray's serialiser needs these packages.
    private static final String OPENS = Stream.of(
                    "base/java.lang",
                    "base/java.math",
                    "base/java.util",
                    "base/java.util.concurrent",
                    "base/java.net",
                    "base/java.text",
                    "sql/java.sql")
            .map(each -> "--add-opens=java." + each + "=ALL-UNNAMED")
            .collect(Collectors.joining(" "));

    private final String token = UUID.randomUUID().toString();
    private final int port = FreePorts.take(1).getFirst();
    private final String jar = jar();
    private final Process head;

    /// Starts a head and waits until it serves.
    ///
    /// @param folder for its files. Its path must be short, because it has Unix sockets
    public RayHead(Path folder, int cpus) throws IOException {
        Path log = folder.resolve("ray.log");
        head = withEnvironment(new ProcessBuilder(
                        "python3",
                        "-um",
                        "ray.scripts.scripts",
                        "start",
                        "--head",
                        "--block",
                        "--include-dashboard=false",
                        "--disable-usage-stats",
                        "--node-ip-address=127.0.0.1",
                        "--port=" + port,
                        // By default Ray reserves 10002 to 19999 for workers, and refuses such a port for itself.
                        "--min-worker-port=0",
                        "--max-worker-port=0",
                        "--num-cpus=" + cpus,
                        "--object-store-memory=" + (1 << 30),
                        "--temp-dir=" + folder.resolve("ray")))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Polling.isTrueWithin(TaskProcesses.LIMIT, () -> !head.isAlive() || isServing(log));
        if (!isServing(log)) {
            close();
            throw new IOException("Ray has not started:\n" + TaskProcesses.read(log));
        }
    }

    private static boolean isServing(Path log) {
        return TaskProcesses.read(log).contains("Ray runtime started");
    }

    public static boolean isInstalled() {
        return new File(jar()).isFile();
    }

    private static String jar() {
        try {
            Process python = new ProcessBuilder("python3", "-c", FIND_JAR)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException _) {
            return "";
        }
    }

    /// Returns the process of a program with Ray's own jar.
    ///
    /// @param code the folder with the program's classes
    public ProcessBuilder driver(Path code, String mainClass, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                TaskProcesses.JAVA,
                "-Dray.address=127.0.0.1:" + port,
                "-Dray.node-ip=127.0.0.1",
                "-Dray.job.code-search-path=" + code,
                "-cp",
                jar + File.pathSeparator + code,
                mainClass));
        command.addAll(List.of(arguments));
        return withEnvironment(new ProcessBuilder(command));
    }

    private ProcessBuilder withEnvironment(ProcessBuilder builder) {
        Map<String, String> environment = builder.environment();
        environment.putAll(Map.of("RAY_AUTH_MODE", "token", "RAY_AUTH_TOKEN", token, "JDK_JAVA_OPTIONS", OPENS));
        // Ray starts its workers with the `java` on the path.
        environment.put("PATH", Path.of(TaskProcesses.JAVA).getParent() + File.pathSeparator + System.getenv("PATH"));
        return builder;
    }

    @Override
    public void close() {
        TaskProcesses.kill(head);
    }
}
