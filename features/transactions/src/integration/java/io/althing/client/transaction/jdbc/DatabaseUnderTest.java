package io.althing.client.transaction.jdbc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.database.DatabaseServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.EnumMap;
import java.util.Map;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.xa.PGXADataSource;

/// The databases that the SDK supports. Servers start with the first test that needs them, and run
/// until the JVM ends. A test has the tables of [JdbcSchema], and `account` with a balance of 100.
enum DatabaseUnderTest {
    H2,
    POSTGRESQL,
    MARIADB;

    private static final Map<DatabaseUnderTest, String> URLS = new EnumMap<>(DatabaseUnderTest.class);

    /// H2 deletes an in-memory database when its last connection closes.
    private static final String H2_URL = "jdbc:h2:mem:transactions;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=20000";

    /// Skips the test if the database is not installed.
    DatabaseUnderTest reset() throws SQLException {
        if (this != H2) {
            DatabaseKind kind = DatabaseKind.valueOf(name());
            assumeTrue(
                    DatabaseKind.missing(kind).isEmpty(),
                    () -> DatabaseKind.missing(kind).orElseThrow());
        }
        try (Connection connection = connect()) {
            for (String table : new String[] {"althing_barriers", "althing_outbox", "account"}) {
                execute(connection, "DROP TABLE IF EXISTS " + table);
            }
            execute(connection, "CREATE TABLE account (balance INT NOT NULL)");
            execute(connection, "INSERT INTO account VALUES (100)");
        }
        JdbcSchema.create(dataSource());
        return this;
    }

    private String url() {
        synchronized (URLS) {
            return URLS.computeIfAbsent(this, each -> each == H2 ? H2_URL : start(DatabaseKind.valueOf(name())));
        }
    }

    private static String start(DatabaseKind kind) {
        try {
            DatabaseServer server = DatabaseServer.start(kind);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> close(server)));
            return server.url();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void close(DatabaseServer server) {
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(url());
    }

    DataSource dataSource() {
        return (DataSource) Proxy.newProxyInstance(
                DatabaseUnderTest.class.getClassLoader(), new Class<?>[] {DataSource.class}, (_, _, _) -> connect());
    }

    XADataSource xaDataSource() throws SQLException {
        switch (this) {
            case H2 -> {
                JdbcDataSource source = new JdbcDataSource();
                source.setUrl(url());
                return source;
            }
            case POSTGRESQL -> {
                PGXADataSource source = new PGXADataSource();
                source.setUrl(url());
                return source;
            }
            case MARIADB -> {
                return new MariaDbDataSource(url());
            }
        }
        throw new AssertionError(this);
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /// Changes the balance of the account.
    static void add(Connection connection, int amount) throws SQLException {
        execute(connection, "UPDATE account SET balance = balance + " + amount);
    }

    int balance() throws SQLException {
        return number("SELECT balance FROM account");
    }

    int number(String sql) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getInt(1);
        }
    }
}
