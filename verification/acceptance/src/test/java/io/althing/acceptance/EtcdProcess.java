package io.althing.acceptance;

import io.althing.testkit.FreePorts;
import io.althing.testkit.MemberPages;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A real etcd with one member on free ports.
public final class EtcdProcess implements AutoCloseable {
    private static final String INSTALLED = "etcd";

    private final Process process;
    private final int clientPort;

    private EtcdProcess(Process process, int clientPort) {
        this.process = process;
        this.clientPort = clientPort;
    }

    public static EtcdProcess start(Path root) throws IOException {
        return start(ForeignPrograms.find(INSTALLED).toString(), root, null);
    }

    /// Starts another program that supports etcd's flags.
    public static EtcdProcess start(String program, Path root) throws IOException {
        return start(program, root, null);
    }

    /// Starts one with a snapshot that etcdctl restores.
    public static EtcdProcess restore(Path root, Path snapshot) throws IOException {
        return start(ForeignPrograms.find(INSTALLED).toString(), root, snapshot);
    }

    private static EtcdProcess start(String program, Path root, @Nullable Path snapshot) throws IOException {
        int clientPort = freePort();
        String client = "http://127.0.0.1:" + clientPort;
        String peer = "http://127.0.0.1:" + freePort();
        List<String> identity = List.of(
                "--name=m0",
                "--data-dir=" + root.resolve("etcd"),
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=m0=" + peer);
        if (snapshot != null) {
            List<String> restore = new ArrayList<>(List.of("snapshot", "restore", snapshot.toString()));
            restore.addAll(identity);
            String output = new Etcdctl(List.of(client)).run(restore.toArray(String[]::new));
            if (!Files.exists(root.resolve("etcd"))) {
                throw new AssertionError("etcdctl did not restore: " + output);
            }
        }
        List<String> command = new ArrayList<>(List.of(
                program,
                "--bcrypt-cost=4",
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer));
        command.addAll(identity);
        RunningProgram etcd = ChildProgram.of(command)
                .logTo(root.resolve("etcd.log"))
                .start()
                .await("serve", () -> MemberPages.isHealthy(client));
        return new EtcdProcess(etcd.process(), clientPort);
    }

    private static int freePort() throws IOException {
        return FreePorts.take(1).getFirst();
    }

    public int clientPort() {
        return clientPort;
    }

    public String endpoint() {
        return "http://127.0.0.1:" + clientPort;
    }

    @Override
    public void close() {
        ChildProgram.kill(process);
    }
}
