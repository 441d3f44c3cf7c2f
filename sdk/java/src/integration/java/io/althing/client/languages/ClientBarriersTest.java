package io.althing.client.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.TransactionKind;
import io.althing.client.transaction.jdbc.JdbcBarrier;
import io.althing.client.transaction.jdbc.JdbcSchema;
import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.database.DatabaseServer;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;

/// Passes the same random calls through the barriers of Java, Python and Go. All must respond
/// alike, do the same work and write the same rows, so that they can share a table.
@Tag("thorough")
class ClientBarriersTest {
    private static final long[] BEGAN_MILLIS = {0, 1_800_000_000_000L, 3_000_000_000_000L};

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, postgres", "MARIADB, mysql"})
    void allBarriersBehaveAlike(DatabaseKind kind, String scheme, @TempDir Path folder) throws Exception {
        assumeTrue(DatabaseKind.missing(kind).isEmpty(), kind + " is not installed");
        ForeignPrograms.pythonWith(kind == DatabaseKind.MARIADB ? "pymysql" : "pg8000");
        List<ChildProgram> clients = List.of(
                PythonSdkTest.install(folder).arguments("replay_barrier.py"),
                GoSdkTest.go("test", "-C", "internal/driver", "-vet=off"));
        try (DatabaseServer server = DatabaseServer.start(kind)) {
            DataSource source = dataSource(kind, server.url());
            JdbcSchema.create(source);
            try (Connection connection = source.getConnection()) {
                execute(connection, "CREATE TABLE effects (number INT)");
            }
            String calls = recordCalls(new JdbcBarrier(source));
            List<String> rows = takeRows(source);
            String address =
                    URI.create(server.url().substring("jdbc:".length())).getAuthority();

            for (ChildProgram client : clients) {
                client.environment("DATABASE", scheme + "://althing@" + address + "/althing");
                client.environment("CALLS", calls).run().orThrow();
                assertThat(takeRows(source)).as("%s", client.command()).containsExactlyInAnyOrderElementsOf(rows);
            }
        }
    }

    /// Returns a line for each call: the saga, the direction, the start of the saga, the outcome of
    /// the work, and the barrier's response.
    private static String recordCalls(JdbcBarrier barrier) throws SQLException {
        Random random = new Random(90);
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            var direction = random.nextInt(3) == 0 ? Call.Direction.BACKWARD : Call.Direction.FORWARD;
            Call call = Call.of("saga-" + i / 5, "step", TransactionKind.SAGA, direction)
                    .beganMillis(BEGAN_MILLIS[random.nextInt(BEGAN_MILLIS.length)]);
            String number = String.valueOf(i);
            Reply work = List.of(Reply.done(number), Reply.refused(number), Reply.retry(number))
                    .get(random.nextInt(3));
            Reply reply = barrier.run(call, connection -> {
                execute(connection, "INSERT INTO effects VALUES (" + number + ")");
                return work;
            });
            String response = reply.outcome() + ":" + reply.result().utf8() + reply.reason();
            lines.add("%s %s %s %s %s"
                    .formatted(call.transaction(), direction, call.beganMillis(), work.outcome(), response));
        }
        return String.join("\n", lines);
    }

    /// Returns the rows of the barrier and the effects, and removes them for the next client.
    private static List<String> takeRows(DataSource source) throws SQLException {
        List<String> found = new ArrayList<>();
        String query = "SELECT CONCAT_WS(' ', transaction_id, direction, outcome), result FROM althing_barriers"
                + " WHERE branch = 'step' UNION ALL SELECT CONCAT('effect ', number), NULL FROM effects";
        try (Connection connection = source.getConnection();
                var statement = connection.createStatement();
                var rows = statement.executeQuery(query)) {
            while (rows.next()) {
                found.add(rows.getString(1) + " " + Arrays.toString(rows.getBytes(2)));
            }
            execute(connection, "DROP TABLE althing_barriers");
            execute(connection, "DELETE FROM effects");
        }
        return found;
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static DataSource dataSource(DatabaseKind kind, String url) throws SQLException {
        if (kind == DatabaseKind.MARIADB) {
            return new MariaDbDataSource(url);
        }
        var source = new PGSimpleDataSource();
        source.setUrl(url);
        return source;
    }
}
