package io.althing.acceptance;

import io.althing.chaos.cluster.MemberClient;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ClusterStart;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Member processes of the built program on free loopback ports.
public final class ProcessCluster implements Cluster {
    /// Even a busy machine needs less time, so more is a failure.
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Path root;
    private final List<String> extraFlags;
    private final int[] clientPorts;
    private final int[] peerPorts;
    private final List<String> tlsFlags = new ArrayList<>();
    private int[] tlsPorts = {};
    private final Process[] processes;
    public String token = "acceptance";

    /// Additional JVM options of members, which override the default ones.
    public final List<String> jvmOptions = new ArrayList<>();

    /// Additional entries of the class path of members.
    public final List<String> plugins = new ArrayList<>();

    /// Additional environment variables of members.
    public final Map<String, String> environment = new HashMap<>();

    /// @param extraFlags `{i}` stands for a member's number
    public ProcessCluster(Path root, int members, String... extraFlags) throws IOException {
        this.root = root;
        this.extraFlags = List.of(extraFlags);
        this.clientPorts = freePorts(members);
        this.peerPorts = freePorts(members);
        this.processes = new Process[members];
    }

    /// Enables TLS between members, and for clients on one additional port each. The unencrypted
    /// port stays for the test itself.
    ///
    /// @param flags `{i}` stands for a member's number
    public ProcessCluster withTls(String... flags) throws IOException {
        tlsFlags.addAll(List.of(flags));
        tlsPorts = freePorts(size());
        return this;
    }

    public boolean isTls() {
        return tlsPorts.length > 0;
    }

    public String tlsEndpoint(int i) {
        return "https://127.0.0.1:" + tlsPorts[i];
    }

    public List<String> tlsEndpoints() {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < size(); i++) {
            all.add(tlsEndpoint(i));
        }
        return all;
    }

    private static int[] freePorts(int count) throws IOException {
        return FreePorts.take(count).stream().mapToInt(Integer::intValue).toArray();
    }

    @Override
    public int size() {
        return processes.length;
    }

    public Path directory(int i) {
        return root.resolve("m" + i);
    }

    public Path log(int i) {
        return root.resolve("m" + i + ".log");
    }

    @Override
    public String endpoint(int i) {
        return "http://127.0.0.1:" + clientPorts[i];
    }

    public int peerPort(int i) {
        return peerPorts[i];
    }

    public ProcessCluster startAll() throws IOException {
        ClusterStart start = ClusterStart.ofProcesses();
        for (int i = 0; i < size(); i++) {
            start(i);
        }
        for (int i = 0; i < size(); i++) {
            awaitServing(i);
        }
        start.end();
        return this;
    }

    public void start(int i) throws IOException {
        ProcessBuilder builder =
                ServerProgram.shortLived(ServerProgram.ofProperty().serve(log(i), flags(i)));
        builder.command().addAll(builder.command().indexOf("-jar"), jvmOptions);
        if (!plugins.isEmpty()) {
            int at = builder.command().indexOf("-jar");
            String jar = builder.command().get(at + 1);
            builder.command().subList(at, at + 2).clear();
            String classPath = jar + File.pathSeparator + String.join(File.pathSeparator, plugins);
            builder.command().addAll(at, List.of("-cp", classPath, "io.althing.server.Main"));
        }
        builder.environment().putAll(environment);
        processes[i] = builder.start();
    }

    public List<String> flags(int i) {
        StringBuilder cluster = new StringBuilder();
        for (int each = 0; each < size(); each++) {
            cluster.append(each == 0 ? "" : ",")
                    .append("m")
                    .append(each)
                    .append("=")
                    .append(peerUrl(each));
        }
        String peer = peerUrl(i);
        List<String> flags = new ArrayList<>(List.of(
                "--name",
                "m" + i,
                "--data-dir",
                directory(i).toString(),
                "--listen-client-urls",
                isTls() ? endpoint(i) + "," + tlsEndpoint(i) : endpoint(i),
                "--advertise-client-urls",
                isTls() ? tlsEndpoint(i) : endpoint(i),
                "--listen-peer-urls",
                peer,
                "--initial-advertise-peer-urls",
                peer,
                "--initial-cluster",
                cluster.toString(),
                "--initial-cluster-token",
                token));
        extraFlags.forEach(flag -> flags.add(flag.replace("{i}", Integer.toString(i))));
        tlsFlags.forEach(flag -> flags.add(flag.replace("{i}", Integer.toString(i))));
        return flags;
    }

    private String peerUrl(int i) {
        return (isTls() ? "https" : "http") + "://127.0.0.1:" + peerPorts[i];
    }

    /// Runs `serve` with these flags and writes its output to the log.
    public static Process launch(Path log, List<String> flags) throws IOException {
        return ServerProgram.shortLived(ServerProgram.ofProperty().serve(log, flags))
                .start();
    }

    /// Runs a command of the program to its end and returns its output.
    public static String run(String... arguments) throws IOException {
        return ServerProgram.ofProperty().run(List.of(arguments));
    }

    public void awaitServing(int i) {
        await("member " + i + " serves", () -> get(i, "/health").contains("\"true\""));
    }

    public static void await(String what, BooleanSupplier condition) {
        Polling.await(what, PATIENCE, condition);
    }

    public static String page(String endpoint, String path) {
        return MemberClient.page(endpoint, path);
    }

    /// Returns a value of a running member's metrics page, or -1.
    public long metric(int i, String name) {
        return MemberClient.metric(metrics(i), name);
    }

    /// Needs far less CPU time than the page of all metrics.
    public boolean isLeader(int i) {
        return get(i, "/debug/vars").contains("\"StateLeader\"");
    }

    /// Returns "applied index/state hash", or an empty text.
    public String stateHash(int i) {
        Matcher found =
                Pattern.compile("althing_state_hash\\{hash=\"([^\"]+)\"}").matcher(get(i, "/metrics"));
        return found.find() ? found.group(1) : "";
    }

    @Override
    public int leader() {
        int[] leader = {-1};
        await("a leader", () -> {
            for (int i = 0; i < size(); i++) {
                if (processes[i].isAlive() && isLeader(i)) {
                    leader[0] = i;
                }
            }
            return leader[0] >= 0;
        });
        return leader[0];
    }

    /// SIGKILL.
    public void kill(int i) {
        processes[i].destroyForcibly();
        awaitEnd(processes[i]);
    }

    /// SIGTERM. Returns the exit code.
    public int stop(int i) {
        processes[i].destroy();
        return awaitEnd(processes[i]);
    }

    public static int awaitEnd(Process process) {
        return ServerProgram.awaitEnd(process);
    }

    /// The last lines of every member's log, for failure messages.
    public String logs() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < size(); i++) {
            try {
                List<String> lines = Files.readAllLines(log(i));
                text.append("\n--- m").append(i).append('\n');
                lines.subList(Math.max(0, lines.size() - 15), lines.size())
                        .forEach(line -> text.append(line).append('\n'));
            } catch (IOException e) {
                text.append(e);
            }
        }
        return text.toString();
    }

    public Process process(int i) {
        return processes[i];
    }

    public void awaitEqualStates() {
        await("equal state hashes on all members", () -> {
            String first = stateHash(0);
            for (int i = 1; i < size(); i++) {
                if (!stateHash(i).equals(first)) {
                    return false;
                }
            }
            return !first.isEmpty();
        });
    }

    @Override
    public void close() {
        for (Process process : processes) {
            if (process != null) {
                process.destroyForcibly();
            }
        }
    }
}
