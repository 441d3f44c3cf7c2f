package io.althing.cli.migrate.database;

import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.TargetPort;
import io.althing.cli.migrate.database.MySqlConnection.Row;
import io.althing.cli.migrate.engine.Items;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;

/// The database of a source. It connects when it is used, with one connection for each thread that
/// uses it at the same time. Thread-safe.
public final class SourceDatabase implements AutoCloseable {
    public static final String ADDRESS_LABEL = "mysql://USER@HOST:PORT/DATABASE";

    private static final int CONDITIONS_MAX = 250;

    /// Uses a connection.
    public interface Work<T> {
        T run(MySqlConnection connection) throws IOException;
    }

    private final MySqlLogin login;
    private final Deque<MySqlConnection> idle = new ConcurrentLinkedDeque<>();
    private final AtomicLong breaks = new AtomicLong();

    SourceDatabase(MySqlLogin login) {
        this.login = login;
    }

    /// Returns whether one of the addresses of `--from` is that of a database.
    public static boolean isAddress(String address) {
        return address.startsWith("mysql://") || address.startsWith("mysqls://");
    }

    public static SourceDatabase of(String address, CommonOptions options) {
        URI uri = address.matches("mysqls?://[\\w.%-]+@[\\w.:\\[\\]-]+/[\\w$-]+") ? URI.create(address) : null;
        if (uri == null || uri.getHost() == null) {
            throw CommandFailure.misused("give the source's database as " + ADDRESS_LABEL
                    + ", or with mysqls:// for TLS, and its password in $ALTHING_FROM_DATABASE_PASSWORD;"
                    + " `ctl migrate from` copies a source that has no MySQL or MariaDB");
        }
        return new SourceDatabase(new MySqlLogin(
                uri.getHost(),
                uri.getPort() < 0 ? 3306 : uri.getPort(),
                uri.getPath().substring(1),
                uri.getUserInfo(),
                options.terminal().variable("ALTHING_FROM_DATABASE_PASSWORD"),
                uri.getScheme().equals("mysqls") ? new TargetPort(options, "mysql", "mysql", 3306).tls() : null));
    }

    /// Returns a text as a literal of SQL.
    public static String quoted(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "''").replace("\0", "\\0") + "'";
    }

    /// Runs work on one connection. A failure closes that connection, which rolls back an open
    /// transaction.
    public <T> T use(Work<T> work) throws IOException {
        MySqlConnection connection =
                idle.pollFirst() instanceof MySqlConnection kept ? kept : MySqlConnection.open(login);
        try {
            T result = work.run(connection);
            idle.addFirst(connection);
            return result;
        } catch (SqlException | WriteGate.FenceException | RuntimeException e) {
            // A server that shuts down may still send an error.
            breaks.addAndGet(e instanceof SqlException error && error.endsConnection() ? 1 : 0);
            connection.close();
            throw e;
        } catch (IOException e) {
            breaks.incrementAndGet();
            connection.close();
            close();
            throw new IOException("no response from the database " + login + " (" + e + ")", e);
        }
    }

    /// Returns how often a connection has broken. After that, another server may have the address.
    long breaks() {
        return breaks.get();
    }

    public List<Row> run(String statements) throws IOException {
        return use(connection -> connection.run(statements));
    }

    /// Runs a query, and returns only its first rows if they have more than `bytesMax` bytes.
    public List<Row> first(String query, long bytesMax) throws IOException {
        return use(connection -> connection.run(query, bytesMax));
    }

    /// Returns the rows that match any of the conditions, with a bounded number in each query.
    ///
    /// @param before the part of the query in front of the conditions
    /// @param after the rest of the query
    public List<Row> anyOf(String before, Collection<String> conditions, String after) throws IOException {
        List<Row> rows = new ArrayList<>();
        for (List<String> some : Items.split(conditions.stream().distinct().toList(), CONDITIONS_MAX)) {
            rows.addAll(run(before + " ((" + String.join(") OR (", some) + ")) " + after));
        }
        return rows;
    }

    /// Runs a query for a single number, which is 0 if there is no row.
    public long number(String query) throws IOException {
        List<Row> rows = run(query);
        return rows.isEmpty() ? 0 : rows.getFirst().number(0);
    }

    /// Returns whether a table exists and has a column.
    public boolean has(String table, String column) throws IOException {
        return number("SELECT COUNT(*) FROM information_schema.columns WHERE table_schema = DATABASE()"
                        + " AND table_name = " + quoted(table) + " AND column_name = " + quoted(column))
                > 0;
    }

    /// Closes the idle connections.
    @Override
    public void close() {
        while (idle.pollFirst() instanceof MySqlConnection connection) {
            connection.close();
        }
    }
}
