package io.althing.testkit.tasks;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.RunningProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs a real Ray head node, from the Ray package that `python3` can import. Its processes are
/// stopped by pid, because `ray stop` kills processes by name and would hit unrelated ones.
public final class RayHead implements AutoCloseable {
    private static final String FIND_JAR = "import importlib.util as u;"
            + " print(u.find_spec('ray').submodule_search_locations[0] + '/jars/ray_dist.jar')";

    /// JVM options that open the JDK packages that Ray's serialiser needs.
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
    private final RunningProgram head;

    /// Starts a head node and waits until it is ready.
    ///
    /// @param folder the folder for Ray's files. Its path must be short, because Ray creates Unix
    ///     sockets in it
    public RayHead(Path folder, int cpus) throws IOException {

        head = withEnvironment(ChildProgram.of(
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
                .logTo(folder.resolve("ray.log"))
                .limit(TaskProcesses.LIMIT)
                .start()
                .awaitOutput("Ray runtime started");
    }

    public static boolean isInstalled() {
        return new File(jar()).isFile();
    }

    private static String jar() {
        try {
            return ChildProgram.of("python3", "-c", FIND_JAR)
                    .separateErrors()
                    .run()
                    .output()
                    .strip();
        } catch (IOException _) {
            return "";
        }
    }

    /// Returns a driver program that runs with Ray's own jar and connects to this head node. The
    /// program is not started.
    ///
    /// @param code the folder with the program's classes
    public ChildProgram driver(Path code, String mainClass, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                TaskProcesses.JAVA,
                "-Dray.address=127.0.0.1:" + port,
                "-Dray.node-ip=127.0.0.1",
                "-Dray.job.code-search-path=" + code,
                "-cp",
                jar + File.pathSeparator + code,
                mainClass));
        command.addAll(List.of(arguments));
        return withEnvironment(ChildProgram.of(command)).limit(TaskProcesses.LIMIT);
    }

    private ChildProgram withEnvironment(ChildProgram program) {
        return program.environment(Map.of("RAY_AUTH_MODE", "token", "RAY_AUTH_TOKEN", token, "JDK_JAVA_OPTIONS", OPENS))
                // Ray starts its workers with the `java` on the path.
                .environment(
                        "PATH", Path.of(TaskProcesses.JAVA).getParent() + File.pathSeparator + System.getenv("PATH"));
    }

    @Override
    public void close() {
        head.close();
    }
}
