package io.althing.bench.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.OldSystem;
import io.althing.testkit.migration.StoreClient;
import io.althing.testkit.migration.WriteLoad;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A real Nacos or Apollo on MariaDB, with the clients and the examples for a [ConfigurationProof].
abstract class ConfigurationSystem implements AutoCloseable {
    static final String PASSWORD = OldSystem.SECRET;
    static final String FIRST_VALUE = "'" + WriteLoad.FIRST_VALUE + "'";
    static final String JDBC_OPTIONS = "useSSL=false&useLocalSessionState=true&cachePrepStmts=true";
    static final Duration START_LIMIT = Duration.ofMinutes(20);

    private static final int RESPONSE_MILLIS_MAX = 20_000;

    /// A response of either side.
    record Response(int status, String body) {
        /// Returns the body, or throws if the request has failed.
        ///
        /// @throws StoreClient.Refused if the side is read-only
        String orThrow() throws IOException {
            if (status == 200) {
                return body;
            }
            // Apollo does not pass the message of a trigger on. Its other errors of the database have other types.
            boolean isRefused =
                    body.contains("read-only") || body.contains("GenericJDBCException: could not execute statement");
            throw isRefused ? new StoreClient.Refused(body) : new IOException(status + ": " + body);
        }
    }

    /// Returns a number with leading zeros. In names, it lets both sides list the items in the same
    /// order, which shortens the comparisons of a run.
    static String padded(int number) {
        String digits = Integer.toString(number);
        return "0".repeat(Math.max(0, 6 - digits.length())) + digits;
    }

    final Path folder;
    private final String label;
    private final String databaseName;
    private final int databasePort;
    private final ChildProgram databaseProgram;
    private final List<Process> servers = new ArrayList<>();
    private final List<String> memberUrls;
    private final AtomicInteger member = new AtomicInteger();
    private final Map<Thread, Connection> connections = new ConcurrentHashMap<>();
    private volatile int avoidedMember = -1;
    private Process database;

    /// Starts the database. It writes its log at each commit, so that a kill loses nothing.
    ConfigurationSystem(String label, String databaseName, Path folder, TestCluster cluster) throws IOException {
        this.label = label;
        this.databaseName = databaseName;
        this.folder = folder;
        this.memberUrls = IntStream.range(0, cluster.size())
                .mapToObj(each -> "http://127.0.0.1:" + cluster.protocolPort(each, label))
                .toList();
        this.databasePort = FreePorts.take(1).getFirst();
        Path data = Files.createDirectory(folder.resolve("database"));
        Path program =
                ForeignPrograms.lookUp("mariadbd").orElseThrow(() -> new IOException("install MariaDB's server"));
        this.databaseProgram = ChildProgram.of(
                        program, "--no-defaults", "--skip-grant-tables", "--bind-address=127.0.0.1")
                .arguments("--user=" + System.getProperty("user.name"), "--port=" + databasePort, "--datadir=" + data)
                .arguments("--tmpdir=" + data, "--socket=" + data.resolve("socket"), "--character-set-server=utf8mb4")
                .arguments("--innodb-flush-log-at-trx-commit=2", "--innodb-buffer-pool-size=1G")
                .arguments("--innodb-flush-method=fsync", "--max-connections=500", "--skip-name-resolve")
                .logTo(folder.resolve("database.log"));
        this.database = databaseProgram.start().process();
        // A new database cannot recover from a kill until it has been shut down once.
        awaitDatabase();
        database.destroy();
        ChildProgram.awaitExit(database);
        this.database = databaseProgram.start().process();
    }

    /// Creates the tables, fills them, and starts the servers.
    abstract void start(int items) throws IOException;

    abstract boolean isServing();

    /// Returns the value of `--from`.
    abstract String address();

    /// Writes an item, or deletes it if the value is null.
    abstract void write(boolean inCluster, int item, @Nullable String value) throws IOException;

    /// Works like [StoreClient#folder].
    abstract Map<String, String> readFolder(boolean inCluster, int first) throws IOException;

    /// Works like [StoreClient#read].
    Map<String, String> readItem(boolean inCluster, int item) throws IOException {
        return readFolder(inCluster, item - item % 100);
    }

    /// Creates gray releases and the system's other special cases in the source.
    abstract void createExamples() throws IOException;

    /// Changes the examples in the cluster, and adds some.
    abstract void changeExamples() throws IOException;

    /// Returns what clients receive for the examples.
    abstract List<String> readExamples(boolean inCluster) throws IOException;

    /// Lets a client wait for a change on the open side, with the number that it got last. Returns
    /// what has gone wrong, or an empty string.
    abstract String notifyClient(boolean inCluster) throws IOException;

    final String databaseAddress(String scheme, String name) {
        return scheme + "127.0.0.1:" + databasePort + "/" + name;
    }

    /// Runs statements, and returns the first two columns of the last result.
    final Map<String, String> sql(String statements) throws IOException {
        try {
            Connection connection = connections.get(Thread.currentThread());
            if (connection == null) {
                connection = DriverManager.getConnection(
                        databaseAddress("jdbc:mariadb://", "?user=bench&allowMultiQueries=true"));
                connections.put(Thread.currentThread(), connection);
            }
            Map<String, String> found = new HashMap<>();
            try (var statement = connection.createStatement()) {
                for (boolean hasRows = statement.execute(statements);
                        hasRows || statement.getUpdateCount() >= 0;
                        hasRows = statement.getMoreResults()) {
                    for (ResultSet rows = statement.getResultSet(); hasRows && rows.next(); ) {
                        found.put(rows.getString(1), rows.getString(2));
                    }
                }
            }
            return found;
        } catch (SQLException e) {
            if (e.getErrorCode() <= 0 || e.getSQLState().startsWith("08")) {
                connections.remove(Thread.currentThread());
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    /// Returns whether the follower has closed the source. Call this only after the switch.
    final boolean isClosed() throws IOException {
        return sql("SELECT closed, 0 FROM " + databaseName + ".althing_migration")
                .containsKey("1");
    }

    /// Returns the CPU time that the source's servers and its database have used.
    final Duration cpuTime() {
        return Stream.concat(servers.stream(), Stream.of(database))
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    interface Attempt {
        boolean run() throws IOException;
    }

    static boolean succeeds(Attempt attempt) {
        try {
            return attempt.run();
        } catch (IOException _) {
            return false;
        }
    }

    final void awaitDatabase() {
        Polling.await(
                "MariaDB starts", START_LIMIT, () -> succeeds(() -> sql("DO 0").isEmpty()));
    }

    /// Returns the JVM options of a server with these system properties.
    static List<String> jvmOptions(String... properties) {
        return Stream.concat(
                        Stream.of("-Xms2g", "-Xmx2g", "-Xmn128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
                        Stream.of(properties).map(property -> "-D" + property))
                .toList();
    }

    final void startServer(ChildProgram server) throws IOException {
        // A server at its limit has many busy threads, which would leave the other processes no CPU time.
        server.wrappedIn(List.of("nice", "-n", "8")).in(folder).logTo(folder.resolve(label + servers.size() + ".log"));
        servers.add(server.start().process());
    }

    final void awaitServers() throws IOException {
        Polling.isTrueWithin(
                START_LIMIT, Duration.ofMillis(250), () -> !servers.stream().allMatch(Process::isAlive) || isServing());
        if (!isServing()) {
            throw new IOException(label + " does not start: see its log in " + folder);
        }
    }

    /// Kills the database, and waits until it serves again.
    final void killDatabase() throws IOException {
        ChildProgram.kill(database);
        database = databaseProgram.start().process();
        awaitDatabase();
    }

    /// Keeps requests away from a member, as a load balancer would. -1 stands for no member.
    final void avoidMember(int avoided) {
        avoidedMember = avoided;
    }

    /// Returns the address at which the next member serves the system's protocol.
    final String memberUrl() {
        int next = Math.floorMod(member.incrementAndGet(), memberUrls.size());
        return memberUrls.get(next == avoidedMember ? (next + 1) % memberUrls.size() : next);
    }

    /// Sends a request whose body is JSON or a form. It does not use the JDK's newer client,
    /// because that takes several times as much CPU time from the servers.
    ///
    /// @param headers names and values
    final Response send(String method, String url, String body, String... headers) throws IOException {
        var call = (HttpURLConnection) URI.create(url).toURL().openConnection();
        call.setRequestMethod(method);
        call.setReadTimeout(RESPONSE_MILLIS_MAX);
        call.setRequestProperty(
                "Content-Type", body.startsWith("{") ? "application/json" : "application/x-www-form-urlencoded");
        for (int i = 0; i < headers.length; i += 2) {
            call.setRequestProperty(headers[i], headers[i + 1]);
        }
        if (method.equals("POST") || method.equals("PUT")) {
            call.setDoOutput(true);
            call.getOutputStream().write(body.getBytes(UTF_8));
        }
        int status = call.getResponseCode();
        try (InputStream in = status < 400 ? call.getInputStream() : call.getErrorStream()) {
            return new Response(status, in == null ? "" : new String(in.readAllBytes(), UTF_8));
        }
    }

    @Override
    public void close() {
        servers.forEach(ChildProgram::kill);
        ChildProgram.kill(database);
    }
}
