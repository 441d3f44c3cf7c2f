package io.althing.acceptance.judge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/// A process of Patroni, and the PostgreSQL server that it starts.
final class PatroniNode implements AutoCloseable {
    /// Patroni's default.
    static final int LOCK_TTL_SECONDS = 30;

    private static final String CONFIGURATION = """
            scope: orders
            name: %1$s
            etcd3: {hosts: "%2$s"}
            restapi: {listen: "127.0.0.1:%3$d", connect_address: "127.0.0.1:%3$d"}
            watchdog: {mode: "off"}
            bootstrap:
              dcs: {loop_wait: 2, synchronous_mode: true}
              initdb: [auth: trust, locale: C]
            postgresql:
              listen: 127.0.0.1:%4$d
              connect_address: 127.0.0.1:%4$d
              bin_dir: %5$s
              data_dir: %6$s/data
              pgpass: %6$s/pgpass
              parameters: {unix_socket_directories: ""}
              basebackup: {checkpoint: fast}
              authentication: {superuser: {username: postgres}, replication: {username: replicator}}
            """;

    private final Path programs =
            ForeignPrograms.find("pg_controldata").toRealPath().getParent();
    private final int httpPort = FreePorts.take(1).getFirst();
    private final int sqlPort = FreePorts.take(1).getFirst();
    private final Path folder;
    private final RunningProgram patroni;

    PatroniNode(Path folder, TestCluster cluster) throws IOException {
        this.folder = Files.createDirectory(folder);
        String hosts = String.join(",", cluster.urls()).replace("http://", "");
        Path configuration = Files.writeString(
                folder.resolve("patroni.yml"),
                CONFIGURATION.formatted(folder.getFileName(), hosts, httpPort, sqlPort, programs, folder));
        var program = ChildProgram.of(ForeignPrograms.pythonWith("patroni"), "-m", "patroni", configuration.toString());
        if ("root".equals(System.getProperty("user.name"))) {
            // PostgreSQL refuses to run as root. Unlike another user, a mapped user can still read root's Python.
            program.wrappedIn(List.of("unshare", "--map-user=65534"));
        }
        patroni = program.in(folder).limit(Duration.ofMinutes(3)).start();
    }

    /// Waits until the response to Patroni's `GET /patroni` meets the condition.
    void await(String what, Predicate<JsonNode> condition) throws IOException {
        patroni.await("report " + what, () -> {
            try (var status = URI.create("http://127.0.0.1:" + httpPort + "/patroni")
                    .toURL()
                    .openStream()) {
                return condition.test(new ObjectMapper().readTree(status));
            } catch (IOException _) {
                return false;
            }
        });
    }

    /// Runs a statement, and returns one line for each row.
    String query(String sql) throws IOException {
        String url = "postgresql://postgres@127.0.0.1:" + sqlPort;
        return ChildProgram.of(programs.resolve("psql"), "-XAtc", sql, url)
                .run()
                .orThrow()
                .strip();
    }

    /// Ends both programs as a crash of the machine would, so that the lock is not released.
    void kill() throws IOException {
        ChildProgram.kill(patroni.process());
        // Patroni detaches PostgreSQL, so it is not among the killed descendants.
        Path pidFile = folder.resolve("data/postmaster.pid");
        if (Files.exists(pidFile)) {
            ChildProgram.signal(Long.parseLong(Files.readAllLines(pidFile).getFirst()), "QUIT");
            Polling.await("the end of PostgreSQL", () -> Files.notExists(pidFile));
        }
    }

    @Override
    public void close() throws IOException {
        kill();
    }
}
