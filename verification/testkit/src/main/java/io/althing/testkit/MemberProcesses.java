package io.althing.testkit;

import io.althing.testkit.process.ClusterStart;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A cluster on the loopback interface whose members are processes of the built program, for tests
/// that kill them. Closing it kills all.
public final class MemberProcesses implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path folder;
    private final List<Integer> clientPorts;
    private final List<Integer> peerPorts;
    private final IntFunction<List<String>> flags;
    private final List<Process> processes = new ArrayList<>();

    /// Starts the members and waits until all serve.
    ///
    /// @param folder for data and logs
    /// @param flags of each member, besides those that make the cluster
    public MemberProcesses(Path folder, int size, IntFunction<List<String>> flags) throws IOException {
        this.folder = folder;
        this.clientPorts = FreePorts.take(size);
        this.peerPorts = FreePorts.take(size);
        this.flags = flags;
        ClusterStart start = ClusterStart.ofProcesses();
        for (int i = 0; i < size; i++) {
            processes.add(launch(i));
        }
        awaitServing();
        start.end();
    }

    private Process launch(int member) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "--name=m" + member,
                "--data-dir=" + folder.resolve("m" + member),
                "--listen-client-urls=" + endpoint(member),
                "--listen-peer-urls=http://127.0.0.1:" + peerPorts.get(member),
                "--initial-cluster="
                        + IntStream.range(0, peerPorts.size())
                                .mapToObj(i -> "m" + i + "=http://127.0.0.1:" + peerPorts.get(i))
                                .collect(Collectors.joining(","))));
        arguments.addAll(flags.apply(member));
        return ServerProgram.shortLived(
                        ServerProgram.ofProperty().serve(folder.resolve("m" + member + ".log"), arguments))
                .start();
    }

    private void awaitServing() {
        for (int i = 0; i < processes.size(); i++) {
            int member = i;
            Polling.await(
                    "member " + member + " serves; see " + folder,
                    LIMIT,
                    () -> get(member, "/health").contains("\"true\""));
        }
    }

    /// The URL for clients.
    public String endpoint(int member) {
        return "http://127.0.0.1:" + clientPorts.get(member);
    }

    /// Returns a page of a member; an empty text if it does not respond.
    private String get(int member, String path) {
        try (var in = URI.create(endpoint(member) + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException _) {
            return "";
        }
    }

    /// Waits for a leader and returns its number.
    public int leader() {
        int[] leader = {-1};
        Polling.await("a member leads", LIMIT, () -> {
            for (int i = 0; i < processes.size(); i++) {
                if (processes.get(i).isAlive() && get(i, "/debug/vars").contains("\"StateLeader\"")) {
                    leader[0] = i;
                }
            }
            return leader[0] >= 0;
        });
        return leader[0];
    }

    /// Kills a member with SIGKILL: it cannot finish anything.
    public void kill(int member) {
        processes.get(member).destroyForcibly();
        ServerProgram.awaitEnd(processes.get(member));
    }

    /// Starts a killed member again, and waits until all serve.
    public void restart(int member) throws IOException {
        processes.set(member, launch(member));
        awaitServing();
    }

    @Override
    public void close() throws IOException {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(ServerProgram::awaitEnd);
        if (Files.exists(folder)) {
            FileTrees.empty(folder);
        }
    }
}
