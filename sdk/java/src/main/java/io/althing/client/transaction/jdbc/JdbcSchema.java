package io.althing.client.transaction.jdbc;

import io.althing.api.mapping.PackagedFiles;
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
            for (String each : PackagedFiles.text(
                            JdbcSchema.class, Dialect.of(connection).script())
                    .split(";\\s*")) {
                if (!each.isBlank()) {
                    statement.execute(each);
                }
            }
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
        }
    }
}
