package io.althing.cli.migrate.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.cli.migrate.engine.NameFeed;
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.migrate.live.SourceSystem.Location;
import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.database.DatabaseServer;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What a live migration relies on in a real MariaDB, with transactions that are still open.
@Tag("extended")
@Timeout(120)
class SourceDatabaseTest {
    private static final IdTail.Query CHANGES = new IdTail.Query("changes", "id", "", "name");

    private static DatabaseServer server;

    private SourceDatabase database;
    private MySqlConnection client;

    @BeforeAll
    static void start() throws IOException {
        var missing = DatabaseKind.missing(DatabaseKind.MARIADB);
        assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());
        server = DatabaseServer.start(DatabaseKind.MARIADB);
    }

    @AfterAll
    static void stop() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void connect() throws IOException {
        int port = URI.create(server.url().substring("jdbc:".length())).getPort();
        var login = new MySqlLogin("127.0.0.1", port, "althing", "althing", "any", null);
        database = new SourceDatabase(login);
        // The test decides when a lock is released, however slow the machine is.
        database.run("SET lock_wait_timeout = 100, innodb_lock_wait_timeout = 100");
        client = MySqlConnection.open(login);
        client.run("SET lock_wait_timeout = 100;"
                + " CREATE OR REPLACE TABLE changes (id SERIAL, name LONGTEXT) CHARACTER SET utf8mb4");
    }

    @AfterEach
    void disconnect() {
        client.close();
        database.close();
    }

    private static List<String> take(IdTail tail) throws IOException {
        List<String> names = new ArrayList<>();
        tail.take(row -> names.add(row.text(1)));
        return names;
    }

    /// Starts a task, waits until it waits for a lock, and then commits the client's transaction.
    private <T> T commitWhileWaiting(Callable<T> task) throws IOException {
        var future = new FutureTask<>(task);
        Thread.ofPlatform().daemon().start(future);
        Polling.await("the task waits for a lock", () -> {
            try {
                return future.isDone()
                        || client.run("SHOW STATUS LIKE 'Innodb_row_lock_current_waits'")
                                        .getFirst()
                                        .number(1)
                                > 0;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        assertThat(future.isDone()).isFalse();
        client.run("COMMIT");
        return Waits.result(future);
    }

    @Test
    void anyTextComesBackUnchanged() throws IOException {
        for (String text :
                List.of("", "'; DROP TABLE changes; -- \\' \0 \n 中😀", "x".repeat(300), "y".repeat(70_000))) {
            assertThat(database.run("DO 0; SELECT NULL, " + SourceDatabase.quoted(text))
                            .getFirst()
                            .values())
                    .containsExactly("", text);
        }
    }

    @Test
    void tailFindsARowThatCommitsAfterALaterOne() throws IOException {
        client.run("BEGIN; INSERT INTO changes (name) VALUES ('open before the tail'), ('slow')");
        database.run("INSERT INTO changes (name) VALUES ('old')");
        IdTail tail = IdTail.fromNow(database, CHANGES);
        database.run("INSERT INTO changes (name) VALUES ('fast')");
        assertThat(take(tail)).containsExactly("fast");
        assertThat(tail.position()).isZero();
        client.run("COMMIT");
        assertThat(take(tail)).containsExactly("open before the tail", "slow");
        assertThat(tail.position()).isEqualTo(4);
    }

    @Test
    void tailGivesUpAGapOnlyAfterItsTransactionHasEnded() throws IOException {
        IdTail tail = new IdTail(database, CHANGES, 0, Duration.ZERO);
        client.run("BEGIN; INSERT INTO changes (name) VALUES ('slow')");
        database.run("BEGIN; INSERT INTO changes (name) VALUES ('undone'); ROLLBACK;"
                + " INSERT INTO changes (name) VALUES ('fast')");
        assertThat(take(tail)).containsExactly("fast");
        assertThat(commitWhileWaiting(() -> take(tail))).containsExactly("slow");
        assertThat(tail.position()).isEqualTo(3);
    }

    @Test
    void tailIsLostWithTheConnection() throws IOException {
        IdTail tail = IdTail.fromNow(database, CHANGES);
        assertThatThrownBy(() -> database.run("KILL CONNECTION_ID()")).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> take(tail)).isInstanceOf(NameFeed.Lost.class);
    }

    @Test
    void gateWaitsForOpenTransactionsAndKeepsOldFollowersOut() throws IOException {
        var triggers = List.of(new WriteGate.Trigger("changes", "INSERT", "NEW.name <> 'other'", WriteGate.OWN_FENCE));
        var old = new WriteGate(database, new Location("test", "", ""));
        var gate = new WriteGate(database, new Location("test", "", ""));
        old.replaceMark("", "first");
        old.close(triggers);
        old.open();
        client.run("BEGIN; INSERT INTO changes (name) VALUES ('in time')");
        commitWhileWaiting(() -> {
            gate.replaceMark("first", "second");
            gate.close(triggers);
            return true;
        });
        assertThatThrownBy(() -> client.run("INSERT INTO changes (name) VALUES ('late')"))
                .hasMessageContaining("read-only");
        client.run("INSERT INTO changes (name) VALUES ('other')");
        gate.transaction(connection -> connection.run("INSERT INTO changes (name) VALUES ('copied back')"));
        assertThatThrownBy(old::open).hasMessageContaining("another follower");
        assertThat(take(IdTail.after(database, CHANGES, 0))).containsExactly("in time", "other", "copied back");
    }
}
