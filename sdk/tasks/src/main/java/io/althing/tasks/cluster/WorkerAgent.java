package io.althing.tasks.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Implements `althing agent --workers`. It starts a node process on this machine and restarts it
/// whenever it exits. A node exits when its session ends, and the new node starts with no actors
/// and no objects.
public final class WorkerAgent {
    private static final String USAGE = """
            usage: althing agent --workers --server URL,... [flags]

            Offers this machine to tasks and actors. Each user who may write the key of its pool, task-workers or
            task-workers/POOL, can then run any code as the user of the agent.
            While authentication is off, each client of the cluster can.

              --server URL,...       the client URLs of all members
              --name NAME            of the node; by default the host name
              --address IP           where drivers and other nodes reach this one; default: 127.0.0.1
              --cpus N               how many tasks run at once; default: the number of processors
              --resources NAME=N,... further resources that tasks and actors can ask for; the resource memory
                                     is in bytes, and by default 70% of the machine's memory
              --labels KEY=VALUE,... labels of the node, which programs read with getAllNodeInfo
              --memory-bytes N       shared memory for objects; further ones are written to the data directory
              --lease-seconds N      after so long without a sign of life its actors restart elsewhere; default: 10
              --data-dir DIR         default: althing-workers

            Environment: ALTHING_TASKS_USER (NAME:PASSWORD), ALTHING_TASKS_CACERT, ALTHING_TASKS_CERT,
            ALTHING_TASKS_KEY (files for TLS), ALTHING_TASKS_POOL (default: the user's team, or else the pool default).
            """;

    private static final int MISUSED = 2;
    private static final int UNSAFE_FLAG_RELEASE = 23;
    private static final long PAUSE_MILLIS_MIN = 500;
    private static final long PAUSE_MILLIS_MAX = 10_000;
    private static final long STOP_SECONDS = 10;

    private final List<String> command;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /// The current node process. It is guarded by `this`, so that no node can start after the agent
    /// has stopped.
    @GuardedBy("this")
    private @Nullable Process node;

    private WorkerAgent(List<String> command) {
        this.command = command;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (List.of(arguments).contains("--help") || List.of(arguments).contains("-h")) {
            System.out.print(USAGE);
            return;
        }
        try {
            var agent = new WorkerAgent(parse(List.of(arguments)));
            Runtime.getRuntime().addShutdownHook(new Thread(agent::stop, "stop"));
            agent.supervise();
        } catch (IllegalArgumentException e) {
            System.err.println("althing: agent: " + e.getMessage() + " (see `althing agent --workers --help`)");
            System.exit(MISUSED);
        }
    }

    /// Parses the agent's arguments and returns the command line that starts the node process.
    ///
    /// @throws IllegalArgumentException if the arguments are wrong; the message names the flag
    static List<String> parse(List<String> arguments) {
        Map<String, String> flags = new LinkedHashMap<>();
        for (Iterator<String> each = arguments.iterator(); each.hasNext(); ) {
            String[] flag = each.next().split("=", 2);
            if (!flag[0].equals("--workers")) {
                if (!flag[0].startsWith("--") || !USAGE.contains("\n  " + flag[0] + " ")) {
                    throw new IllegalArgumentException("unknown flag " + flag[0]);
                }
                String value = flag.length == 2 ? flag[1] : each.hasNext() ? each.next() : "";
                String earlier = flags.put(flag[0], value);
                if (earlier != null && !earlier.equals(value)) {
                    throw new IllegalArgumentException(
                            flag[0] + " is given twice: give it once, with commas between the items of a list");
                }
            }
        }
        String cpus =
                value(flags, "--cpus", "\\d{1,6}", "" + Runtime.getRuntime().availableProcessors());
        String resources = value(flags, "--resources", "([^=,]+=\\d+(\\.\\d+)?(,|$))*", "");
        String lease = value(flags, "--lease-seconds", "[1-9]\\d{0,2}", "" + ClusterConnector.LEASE_SECONDS);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-D" + ClusterConnector.LEASE_PROPERTY + "=" + lease,
                "-cp",
                System.getProperty("java.class.path"),
                "io.althing.tasks.node.NodeMain"));
        if (Runtime.version().feature() >= UNSAFE_FLAG_RELEASE) {
            // Without this flag, the JVM prints a four-line warning about protobuf at each start.
            command.add(1, "--sun-misc-unsafe-memory-access=allow");
        }
        command.addAll(List.of("--address", value(flags, "--server", ".+", "")));
        command.addAll(List.of("--host", value(flags, "--address", ".+", "127.0.0.1")));
        command.addAll(List.of("--resources", "CPU=" + cpus + (resources.isEmpty() ? "" : "," + resources)));
        command.addAll(List.of("--labels", value(flags, "--labels", "([^=,]+=[^,]*(,(?!$)|$))*", "")));
        Path data = Path.of(value(flags, "--data-dir", ".+", "althing-workers"));
        command.addAll(List.of("--spill-directory", data.toAbsolutePath().toString(), "--until-stdin-closes", "true"));
        if (flags.containsKey("--name")) {
            command.addAll(List.of("--name", value(flags, "--name", ".{1,256}", "")));
        }
        if (flags.containsKey("--memory-bytes")) {
            command.addAll(List.of("--memory-bytes", value(flags, "--memory-bytes", "\\d{1,18}", "")));
        }
        return command;
    }

    private static String value(Map<String, String> flags, String flag, String pattern, String otherwise) {
        String value = flags.getOrDefault(flag, otherwise);
        if (!value.matches(pattern)) {
            throw new IllegalArgumentException(
                    flag + (value.isEmpty() ? " needs a value" : " cannot be '" + value + "'"));
        }
        return value;
    }

    private void supervise() throws IOException, InterruptedException {
        long pauseMillis = PAUSE_MILLIS_MIN;
        for (Process process = start(); process != null; process = start()) {
            try (BufferedReader output = process.inputReader()) {
                for (String line = output.readLine(); line != null; line = output.readLine()) {
                    if (line.startsWith("ready ")) {
                        log("INFO event=workers_offered address=" + line.substring("ready ".length()));
                        pauseMillis = PAUSE_MILLIS_MIN;
                    } else {
                        System.out.println(line);
                    }
                }
            }
            int status = process.waitFor();
            if (stopped.getCount() > 0) {
                log("WARN event=node_ended status=" + status + " restart_in_millis=" + pauseMillis);
            }
            if (stopped.await(pauseMillis, TimeUnit.MILLISECONDS)) {
                return;
            }
            pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX);
        }
    }

    private static void log(String line) {
        System.err.println(Instant.now() + " " + line);
    }

    private synchronized @Nullable Process start() throws IOException {
        if (stopped.getCount() == 0) {
            return null;
        }
        node = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return node;
    }

    private synchronized void stop() {
        stopped.countDown();
        if (node == null) {
            return;
        }
        try {
            node.getOutputStream().close();
            if (!node.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                node.destroyForcibly();
            }
        } catch (IOException | InterruptedException e) {
            node.destroyForcibly();
        }
    }
}
