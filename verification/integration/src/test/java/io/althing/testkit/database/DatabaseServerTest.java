package io.althing.testkit.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("extended")
class DatabaseServerTest {
    @ParameterizedTest
    @EnumSource
    void aDatabaseKeepsRows(DatabaseKind kind) throws Exception {
        assumeTrue(
                DatabaseKind.missing(kind).isEmpty(),
                () -> DatabaseKind.missing(kind).orElseThrow());
        try (DatabaseServer databaseServer = DatabaseServer.start(kind);
                Connection connection = DriverManager.getConnection(databaseServer.url());
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE account (id INT PRIMARY KEY, cents BIGINT NOT NULL)");
            statement.execute("INSERT INTO account VALUES (1, 100)");
            try (ResultSet rows = statement.executeQuery("SELECT cents FROM account")) {
                assertThat(rows.next()).isTrue();
                assertThat(rows.getLong(1)).isEqualTo(100);
            }
        }
    }
}
