package io.althing.cli.migrate.database;

import static io.althing.cli.migrate.database.SourceDatabase.quoted;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.cli.migrate.database.MySqlConnection.Row;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.Waits;
import io.althing.cli.migrate.live.SourceSystem.Location;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;

/// Makes the copied names read-only in the database of Nacos or Apollo, which is called *closing*
/// it. It also rejects the writes of a follower, the process of a migration, once a newer follower
/// has taken over.
///
/// A row in the table `althing_migration` says whether the source is closed. It also has a number
/// that identifies the newest follower, its *fence*. Triggers on the source's tables read that row
/// with a shared lock. They reject a client's write while the source is closed, and any write with
/// an older fence. So a change of the row waits for all transactions that have passed a trigger,
/// and no such write can take effect after it.
///
/// A write that the follower sends through the source's server cannot carry the fence, and has a
/// *ticket* in one of its fields instead. The source's clients can read tickets in its history. So
/// a ticket is a hash of the written name and of a secret in the row, and that secret lasts only
/// for one batch of writes.
public final class WriteGate {
    /// The variable in which a connection of the follower shows its fence to the triggers.
    public static final String OWN_FENCE = "@althing_fence";

    private static final String TABLE = "althing_migration";
    private static final int NO_SUCH_TABLE = 1146;

    /// The errors for a missing privilege: on the database, on a table, `SUPER`, and `SUPER` while
    /// the binary log is on.
    private static final List<Integer> DENIED = List.of(1044, 1142, 1227, 1419);

    /// The errors for a wait that took too long, and for a deadlock.
    private static final List<Integer> BUSY = List.of(1205, 1213);

    /// A ticket has 50 characters, which is the most that Nacos stores as a client's address.
    private static final String TICKET = MigrationSource.OWN_NAME + "-";

    private static final int TICKET_DIGITS = 32;
    private static final int ATTEMPTS_MAX = 5;
    private static final Duration RETRY = Duration.ofMillis(200);

    /// Thrown if a newer follower has written to the source.
    static final class FenceException extends IOException {
        private static final long serialVersionUID = 1L;

        FenceException() {
            super("another follower has written to the source, or its database has been restored");
        }
    }

    /// One kind of write to a table.
    ///
    /// @param event `INSERT`, `UPDATE` or `DELETE`
    /// @param condition whether the row belongs to a copied name, as SQL
    /// @param writerFence the fence of the writer as SQL, which is `NULL` for the source's clients
    public record Trigger(String table, String event, String condition, String writerFence) {}

    /// Writes through the source's server.
    public interface TicketWork {
        /// Runs the writes.
        ///
        /// @param tickets returns the ticket for a name
        void run(UnaryOperator<String> tickets) throws IOException;
    }

    private final SourceDatabase database;
    private final String migration;
    private final String id;
    private volatile long fence;

    WriteGate(SourceDatabase database, Location location) {
        this.database = database;
        this.migration = location.migration();
        this.id = UUID.nameUUIDFromBytes((migration + "/" + location.prefix()).getBytes(UTF_8))
                .toString()
                .substring(0, 8);
    }

    /// Returns the marks of the migration's history; empty if the database has none.
    String mark() throws IOException {
        List<Row> rows = database.has(TABLE, "mark") ? database.run("SELECT mark FROM " + TABLE + where()) : List.of();
        return rows.isEmpty() ? "" : rows.getFirst().text(0);
    }

    /// Replaces the marks, and takes a new fence. Writes with an older fence fail from then on.
    void replaceMark(String expected, String next) throws IOException {
        if (expected.isEmpty()) {
            database.run("CREATE TABLE IF NOT EXISTS " + TABLE
                    + " (id CHAR(8) PRIMARY KEY, name VARCHAR(64) NOT NULL, closed INT NOT"
                    + " NULL, fence BIGINT NOT NULL, secret VARBINARY(36), mark" + " VARCHAR(200)) ENGINE = InnoDB");
            // Althing 1.0 has created the table without this column.
            database.run((database.has(TABLE, "mark") ? "" : "ALTER TABLE " + TABLE + " ADD mark VARCHAR(200); ")
                    + "INSERT IGNORE INTO " + TABLE + " VALUES ('" + id + "', " + quoted(migration)
                    + ", 0, 0, NULL, NULL)");
        }
        String own = where() + " AND COALESCE(mark, '') = ";
        long taken = database.number("UPDATE " + TABLE + " SET fence = fence + 1, secret = NULL, mark = " + quoted(next)
                + own + quoted(expected) + "; SELECT fence FROM " + TABLE + own + quoted(next));
        if (taken == 0) {
            throw new FenceException();
        }
        fence = taken;
    }

    /// Returns whether the database's user may run a statement that has no effect.
    boolean isAllowed(String statement) throws IOException {
        try {
            database.run(statement);
            return true;
        } catch (SqlException e) {
            if (e.code() == NO_SUCH_TABLE || DENIED.contains(e.code())) {
                return e.code() == NO_SUCH_TABLE;
            }
            throw e;
        }
    }

    /// Returns whether the user may create triggers. The database checks that before it looks for
    /// the table, so this changes nothing.
    boolean canClose() throws IOException {
        return isAllowed("CREATE TRIGGER althing_probe BEFORE INSERT ON althing_absent FOR EACH ROW SET @probe = 1");
    }

    /// Runs work in a transaction, unless the marks have changed since this object has written
    /// them.
    public <T> T transaction(SourceDatabase.Work<T> work) throws IOException {
        long own = fence;
        return database.use(connection -> {
            List<Row> rows = connection.run(
                    "SET " + OWN_FENCE + " = " + own + "; BEGIN; SELECT fence FROM " + TABLE + where() + " FOR UPDATE");
            if (rows.isEmpty() || rows.getFirst().number(0) != own) {
                throw new FenceException();
            }
            T done = work.run(connection);
            connection.run("COMMIT");
            return done;
        });
    }

    /// Runs work with new tickets, unless a newer follower has written. No write with one of these
    /// tickets can take effect after this method has returned.
    public void withTickets(TicketWork work) throws IOException {
        String secret = UUID.randomUUID().toString();
        set("secret", quoted(secret));
        try {
            work.run(name -> ticket(secret, name));
        } finally {
            set("secret", "NULL");
        }
    }

    private static String ticket(String secret, String name) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest((secret + name).getBytes(UTF_8));
            return TICKET + HexFormat.of().formatHex(hash, 0, TICKET_DIGITS / 2);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /// Returns the [Trigger#writerFence] for a write that may have a ticket. An invalid ticket
    /// counts as an old fence, so that a late write is also rejected while the source is open.
    ///
    /// @param column the column that has the ticket
    /// @param name the written name, as SQL
    public static String fenceOfTicket(String column, String name) {
        String hash = "SHA2(CONCAT(newest_secret, CONVERT(" + name + " USING utf8mb4)), 256)";
        return "IF(" + column + " LIKE '" + TICKET + "%', IF(" + column + " = CONCAT('" + TICKET + "', LEFT(" + hash
                + ", " + TICKET_DIGITS + ")), newest, -1), NULL)";
    }

    private String where() {
        return " WHERE id = '" + id + "'";
    }

    /// Closes the source. It first creates the triggers that are missing.
    void close(List<Trigger> triggers) throws IOException {
        install(triggers);
        set("closed", "1");
    }

    /// Creates the triggers that are missing, and leaves the source open.
    void install(List<Trigger> triggers) throws IOException {
        transaction(_ -> true);
        List<String> existing = triggers();
        for (Trigger trigger : triggers) {
            String name = "althing_" + id + "_" + trigger.table() + "_" + trigger.event();
            if (existing.stream().noneMatch(name::equalsIgnoreCase)) {
                create(definition(name, trigger));
            }
        }
    }

    /// A new trigger waits for the open transactions on its table, and holds new ones up meanwhile.
    /// So it waits only briefly, and tries again. After a long wait, the writers get time to go on,
    /// so that the waits for several triggers do not add up.
    private void create(String definition) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                long began = System.nanoTime();
                database.run(definition);
                Waits.pause(Waits.hasPassed(RETRY, began) ? RETRY : Duration.ZERO);
                return;
            } catch (SqlException e) {
                if (!BUSY.contains(e.code()) || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                Waits.pause(RETRY);
            }
        }
    }

    private String definition(String name, Trigger trigger) {
        return """
            CREATE TRIGGER `%s` BEFORE %s ON `%s` FOR EACH ROW BEGIN
              DECLARE is_closed INT DEFAULT 0;
              DECLARE newest BIGINT DEFAULT 0;
              DECLARE newest_secret VARBINARY(36);
              IF %s THEN
                SELECT closed, fence, secret INTO is_closed, newest, newest_secret FROM %s%s LOCK IN SHARE MODE;
                IF COALESCE(%s < newest, is_closed) THEN
                  SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'This configuration is read-only: it has moved to Althing';
                END IF;
              END IF;
            END""".formatted(
                name, trigger.event(), trigger.table(), trigger.condition(), TABLE, where(), trigger.writerFence());
    }

    private List<String> triggers() throws IOException {
        return database
                .run("SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = DATABASE()")
                .stream()
                .map(row -> row.text(0))
                .filter(name -> name.startsWith("althing_" + id + "_"))
                .toList();
    }

    /// Opens the source. The triggers stay, because they still reject late writes of the follower.
    void open() throws IOException {
        set("closed", "0");
    }

    private void set(String column, String value) throws IOException {
        transaction(connection -> connection.run("UPDATE " + TABLE + " SET " + column + " = " + value + where()));
    }

    /// Removes the triggers and the row, unless they keep the source closed.
    void remove() throws IOException {
        if (!database.has(TABLE, "closed") || database.number("SELECT closed FROM " + TABLE + where()) != 0) {
            return;
        }
        for (String trigger : triggers()) {
            database.run("DROP TRIGGER IF EXISTS `" + trigger + "`");
        }
        database.run("DELETE FROM " + TABLE + where());
        if (database.number("SELECT COUNT(*) FROM " + TABLE) == 0) {
            isAllowed("DROP TABLE " + TABLE);
        }
    }
}
