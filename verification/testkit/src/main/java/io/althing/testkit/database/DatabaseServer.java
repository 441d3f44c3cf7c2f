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

/// Runs a real database server with an empty database named `althing`. The server listens on a free
/// loopback port, accepts every user without a password, and keeps its data in a temporary folder.
/// The JDBC driver must be on the class path.
///
/// If root starts the server, it runs as an unprivileged user, because PostgreSQL refuses to run as
/// root.
public final class DatabaseServer implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final String DATABASE = "althing";

    /// The id of Linux's unprivileged user and group, `nobody`.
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

    /// Starts a database server, and returns when it accepts connections.
    ///
    /// @throws IllegalStateException if the database is not installed; see [DatabaseKind#missing]
    /// @throws AssertionError if the server does not start; the message contains the end of its log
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

    /// Returns the command that starts the server. It turns off syncing to disk, because the data
    /// need not survive a crash of the machine.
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
            // With --skip-grant-tables, MariaDB needs no system tables, which take long to install.
            case MARIADB ->
                List.of(
                        executable.toString(),
                        "--no-defaults",
                        "--skip-grant-tables",
                        "--basedir=" + executable.resolveSibling("..").normalize(),
                        "--datadir=" + data,
                        // Use a private folder, because a starting server deletes all temporary tables in it, even
                        // those of other servers.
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

    /// Returns the JDBC URL of the database, including the user name.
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
            // Use SIGINT, because after SIGTERM PostgreSQL waits for all clients to disconnect.
            ChildProgram.signal(process.pid(), "INT");
        } else {
            process.destroy();
        }
        ChildProgram.awaitExit(process);
        FileTrees.delete(folder);
    }
}
