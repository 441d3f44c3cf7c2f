package io.althing.client.transaction.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Locale;

/// The SQL that differs between the supported databases.
enum Dialect {
    POSTGRESQL("postgresql", "INSERT INTO %s ON CONFLICT DO NOTHING", ""),
    /// MySQL and MariaDB. At their default isolation level, a query sees the latest rows only if it
    /// locks them.
    MYSQL("mysql", "INSERT IGNORE INTO %s", " LOCK IN SHARE MODE"),
    /// H2, and the fallback for unknown databases.
    H2("h2", "INSERT INTO %s", "");

    /// The class of SQL states for violated constraints.
    private static final String CONSTRAINT = "23";

    private final String script;
    private final String insert;
    private final String latest;

    Dialect(String script, String insert, String latest) {
        this.script = script;
        this.insert = insert;
        this.latest = latest;
    }

    static Dialect of(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName().toLowerCase(Locale.ROOT);
        if (product.contains("postgres")) {
            return POSTGRESQL;
        }
        return product.contains("mysql") || product.contains("mariadb") ? MYSQL : H2;
    }

    /// Returns the name of the SQL file that creates the tables.
    String script() {
        return script + ".sql";
    }

    /// Inserts a row, unless there is one with this key. Waits for another transaction that inserts
    /// it.
    ///
    /// @param row the table, its columns and `VALUES (?, …)`
    /// @return whether the row is new
    boolean insert(Connection connection, String row, String... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(String.format(insert, row))) {
            for (int i = 0; i < values.length; i++) {
                statement.setString(i + 1, values[i]);
            }
            return statement.executeUpdate() > 0;
        } catch (SQLException e) {
            if (this == H2 && String.valueOf(e.getSQLState()).startsWith(CONSTRAINT)) {
                return false;
            }
            throw e;
        }
    }

    /// Adapts a query so that it reads the latest committed rows, even if they changed after the
    /// transaction began.
    String latest(String query) {
        return query + latest;
    }
}
