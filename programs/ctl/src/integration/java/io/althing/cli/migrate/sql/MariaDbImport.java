package io.althing.cli.migrate.sql;

import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.database.DatabaseServer;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/// Imports scripts into a real MariaDB with its own client, and reads the rows.
final class MariaDbImport implements AutoCloseable {
    static final String DATABASE = "imported";

    private final Path client = ForeignPrograms.find("mariadb");
    private final DatabaseServer server = DatabaseServer.start(DatabaseKind.MARIADB);
    private final Connection connection = DriverManager.getConnection(server.url());

    MariaDbImport() throws IOException, SQLException {
        execute("SET GLOBAL character_set_server = utf8mb4, GLOBAL innodb_file_per_table = 0");
    }

    void execute(String statement) throws SQLException {
        try (var sent = connection.createStatement()) {
            sent.execute(statement);
        }
    }

    /// Runs a script in the empty database [#DATABASE], and returns the error, if there is one.
    String run(Path script) throws IOException, SQLException {
        execute("CREATE OR REPLACE DATABASE " + DATABASE + " CHARACTER SET utf8mb4");
        int port = URI.create(server.url().substring("jdbc:".length())).getPort();
        ChildProgram.Result result = ChildProgram.of(
                        "sh",
                        "-c",
                        "exec \"$0\" --no-defaults --default-character-set=utf8mb4 -h127.0.0.1 -P$1 $2 <\"$3\"",
                        client.toString(),
                        Integer.toString(port),
                        DATABASE,
                        script.toString())
                .run();
        return result.exitCode() == 0 ? "" : "failed: " + result.output() + result.errors();
    }

    /// Returns the sorted rows of a table as texts. NULL is the empty text.
    ///
    /// @param expressions the columns, or expressions for them
    List<String> rows(String table, List<String> expressions) throws SQLException {
        String select = expressions.stream()
                .map(each -> "HEX(IFNULL(CONVERT(" + each + " USING utf8mb4), ''))")
                .collect(Collectors.joining(", ", "SELECT ", " FROM " + table));
        List<String> rows = new ArrayList<>();
        try (var statement = connection.createStatement();
                var result = statement.executeQuery(select)) {
            while (result.next()) {
                List<String> values = new ArrayList<>();
                for (int i = 1; i <= expressions.size(); i++) {
                    values.add(new String(HexFormat.of().parseHex(result.getString(i)), StandardCharsets.UTF_8));
                }
                rows.add(String.join("|", values));
            }
        }
        return rows.stream().sorted().toList();
    }

    @Override
    public void close() throws IOException, SQLException {
        try (server) {
            connection.close();
        }
    }
}
