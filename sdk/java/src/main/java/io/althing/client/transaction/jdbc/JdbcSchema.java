package io.althing.client.transaction.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/// The tables that this package needs: `althing_barriers` and `althing_outbox`.
///
/// In production, add the statements to your migrations: docs/use/transactions.md has them, and they
/// are the files `postgresql.sql`, `mysql.sql` and `h2.sql` beside this class.
public final class JdbcSchema {
    private JdbcSchema() {}

    /// Creates the tables that do not exist yet. For tests and first attempts.
    public static void create(DataSource dataSource) throws SQLException {
        try (Connection connection = dataSource.getConnection();
                Statement statement = connection.createStatement()) {
            for (String each : read(Dialect.of(connection).script()).split(";\\s*")) {
                if (!each.isBlank()) {
                    statement.execute(each);
                }
            }
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
        }
    }

    private static String read(String script) {
        try (InputStream in = JdbcSchema.class.getResourceAsStream(script)) {
            if (in == null) {
                throw new IllegalStateException("the jar of althing-client lacks " + script);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
