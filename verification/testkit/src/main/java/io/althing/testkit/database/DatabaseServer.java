package io.althing.testkit.database;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A process of a real database, with an empty database named `althing`. It listens on a free port
/// of the loopback interface, accepts each user without a password, and has its data in a temporary
/// folder. The class path needs the JDBC driver.
///
/// Started by root, it runs as a user without permissions: PostgreSQL refuses to run as root.
public final class DatabaseServer implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final String DATABASE = "althing";

    /// The user and group without permissions on Linux.
    private static final int UNPRIVILEGED = 65_534;

    private static final int CONNECTIONS_MAX = 200;
    private static final int LOG_END = 2_000;

    private final DatabaseKind kind;
    private final Path folder;
    private final int port;
    private final Process process;

    private DatabaseServer(DatabaseKind kind, Path folder, int port, Process process) {
        this.kind = kind;
        this.folder = folder;
        this.port = port;
        this.process = process;
    }

    /// Returns when it accepts connections.
    ///
    /// @throws IllegalStateException if the database is not installed; see [DatabaseKind#missing]
    /// @throws AssertionError if it does not start; the message has the end of its log
    public static DatabaseServer start(DatabaseKind kind) throws IOException {
        Path executable = kind.executable()
                .orElseThrow(() ->
                        new IllegalStateException(DatabaseKind.missing(kind).orElseThrow()));
        Path folder = Files.createTempDirectory("althing-" + programName(kind));
        Path data = Files.createDirectory(folder.resolve("data"));
        if (isRoot()) {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
            Files.setAttribute(data, "unix:uid", UNPRIVILEGED);
            Files.setAttribute(data, "unix:gid", UNPRIVILEGED);
        }
        int port = FreePorts.take(1).getFirst();
        if (kind == DatabaseKind.POSTGRESQL) {
            int exitCode = ChildProgram.awaitExit(process(folder, initialize(executable, data)));
            if (exitCode != 0) {
                String log = endOfLog(folder);
                FileTrees.delete(folder);
                throw new AssertionError("initdb ended with " + exitCode + ": " + log);
            }
        }
        Process process = process(folder, serve(kind, executable, data, port));
        DatabaseServer databaseServer = new DatabaseServer(kind, folder, port, process);
        databaseServer.createDatabase();
        return databaseServer;
    }

    private static String programName(DatabaseKind kind) {
        return kind == DatabaseKind.POSTGRESQL ? "postgresql" : "mariadb";
    }

    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    private static List<String> initialize(Path executable, Path data) {
        return List.of(
                executable.resolveSibling("initdb").toString(),
                "--pgdata=" + data,
                "--username=" + DATABASE,
                "--auth=trust",
                "--encoding=UTF8",
                "--locale=C",
                "--no-sync");
    }

    /// Nothing is synced to disk: the data need not survive a crash of the machine.
    private static List<String> serve(DatabaseKind kind, Path executable, Path data, int port) {
        return switch (kind) {
            case POSTGRESQL ->
                List.of(
                        executable.toString(),
                        "-D" + data,
                        "-p" + port,
                        "-clisten_addresses=127.0.0.1",
                        "-cunix_socket_directories=",
                        "-cfsync=off",
                        "-cmax_prepared_transactions=" + CONNECTIONS_MAX,
                        "-cmax_connections=" + CONNECTIONS_MAX);
            // Without tables for users it needs no installation, which takes long.
            case MARIADB ->
                List.of(
                        executable.toString(),
                        "--no-defaults",
                        "--skip-grant-tables",
                        "--basedir=" + executable.resolveSibling("..").normalize(),
                        "--datadir=" + data,
                        // A starting server deletes the temporary tables that it finds, also those of others.
                        "--tmpdir=" + data,
                        "--socket=" + data.resolve("socket"),
                        "--port=" + port,
                        "--bind-address=127.0.0.1",
                        "--innodb-flush-log-at-trx-commit=0",
                        "--max-connections=" + CONNECTIONS_MAX);
        };
    }

    private static Process process(Path folder, List<String> command) throws IOException {
        List<String> all = new ArrayList<>();
        if (isRoot()) {
            all.addAll(List.of("setpriv", "--reuid=" + UNPRIVILEGED, "--regid=" + UNPRIVILEGED, "--clear-groups"));
        }
        all.addAll(command);
        return ChildProgram.of(all).in(folder).logTo(log(folder)).start().process();
    }

    private static Path log(Path folder) {
        return folder.resolve("log");
    }

    private static String endOfLog(Path folder) throws IOException {
        String log = Files.readString(log(folder));
        return log.substring(Math.max(0, log.length() - LOG_END));
    }

    private void createDatabase() throws IOException {
        String administration = url(kind == DatabaseKind.POSTGRESQL ? "postgres" : "");
        boolean isCreated = Polling.isTrueWithin(START_LIMIT, () -> {
            try (Connection connection = DriverManager.getConnection(administration, DATABASE, "");
                    var statement = connection.createStatement()) {
                statement.execute("CREATE DATABASE " + DATABASE);
                return true;
            } catch (SQLException _) {
                return !process.isAlive();
            }
        });
        if (!isCreated || !process.isAlive()) {
            String log = endOfLog(folder);
            close();
            throw new AssertionError(programName(kind) + " does not start: " + log);
        }
    }

    /// For `DriverManager.getConnection` and data sources; contains the user.
    public String url() {
        return url(DATABASE) + "?user=" + DATABASE;
    }

    private String url(String database) {
        return "jdbc:" + programName(kind) + "://127.0.0.1:" + port + "/" + database;
    }

    /// Stops the process and deletes its data. Open connections break.
    @Override
    public void close() throws IOException {
        if (kind == DatabaseKind.POSTGRESQL) {
            // SIGINT, because after SIGTERM it waits for all clients to leave.
            ChildProgram.signal(process.pid(), "INT");
        } else {
            process.destroy();
        }
        ChildProgram.awaitExit(process);
        FileTrees.delete(folder);
    }
}
