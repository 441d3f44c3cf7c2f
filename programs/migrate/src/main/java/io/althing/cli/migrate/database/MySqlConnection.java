package io.althing.cli.migrate.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// One connection to MySQL or MariaDB, which runs statements as text. The JDBC drivers for these
/// databases have licences that Althing's archive cannot include. Not thread-safe.
public final class MySqlConnection implements AutoCloseable {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
    private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(60);
    private static final int MORE_RESULTS = 0x8;
    private static final byte QUIT = 1;

    /// The mode makes [SourceDatabase#quoted] safe, and rejects values instead of cutting them. The
    /// short waits for locks keep the source's own statements from queueing behind the follower's.
    private static final String SESSION = "SET NAMES utf8mb4; SET SESSION sql_mode = 'STRICT_ALL_TABLES',"
            + " autocommit = 1, lock_wait_timeout = 1, innodb_lock_wait_timeout = 4;"
            + " SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED; SELECT @@read_only";

    private final MySqlPackets packets;

    /// One row of a result. `NULL` is read as an empty text, or as 0.
    public record Row(List<String> values) {
        public String text(int column) {
            return values.get(column);
        }

        public long number(int column) {
            return text(column).isEmpty() ? 0 : Long.parseLong(text(column));
        }
    }

    private MySqlConnection(MySqlPackets packets) {
        this.packets = packets;
    }

    static MySqlConnection open(MySqlLogin login) throws IOException {
        var socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(login.host(), login.port()), (int) CONNECT_LIMIT.toMillis());
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) CONNECT_LIMIT.toMillis());
            var connection = new MySqlConnection(new MySqlPackets(socket));
            login.run(connection.packets);
            socket.setSoTimeout((int) RESPONSE_LIMIT.toMillis());
            if (!List.of("0", "OFF").contains(connection.run(SESSION).getFirst().text(0))) {
                throw new IOException("it is read-only, and may lack the last changes: give the primary's address");
            }
            return connection;
        } catch (IOException
                | GeneralSecurityException
                | BufferUnderflowException
                | IndexOutOfBoundsException
                | IllegalArgumentException e) {
            socket.close();
            throw new IOException(
                    "cannot log in to the database " + login + ": " + (e.getMessage() == null ? e : e.getMessage()), e);
        }
    }

    /// Runs statements that are separated by semicolons, and returns the rows of the last one.
    public List<Row> run(String statements) throws IOException {
        return run(statements, Long.MAX_VALUE);
    }

    /// Works like [#run(String)], but drops the rows that follow the first `bytesMax` bytes.
    List<Row> run(String statements, long bytesMax) throws IOException {
        packets.begin(("\3" + statements).getBytes(UTF_8));
        List<Row> rows = new ArrayList<>();
        for (int status = MORE_RESULTS; (status & MORE_RESULTS) != 0; ) {
            rows.clear();
            ByteBuffer first = packets.receive();
            if (first.get(0) == (byte) 0xFB) {
                throw new IOException("the database asks for a local file");
            }
            int columns = (int) MySqlPackets.number(first);
            if (columns == 0) {
                MySqlPackets.number(first);
                MySqlPackets.number(first);
                status = first.getShort();
            } else {
                status = readRows(columns, rows, bytesMax);
            }
        }
        return rows;
    }

    /// Reads a result, and returns the status at its end.
    private int readRows(int columns, List<Row> rows, long bytesMax) throws IOException {
        // Skip the descriptions of the columns, and the mark after them.
        for (int i = 0; i <= columns; i++) {
            packets.receive();
        }
        for (long bytes = 0; ; ) {
            ByteBuffer message = packets.receive();
            if (message.get(0) == (byte) 0xFE && message.limit() < 9) {
                return message.getShort(3);
            }
            if (bytes < bytesMax) {
                List<String> values = new ArrayList<>(columns);
                while (values.size() < columns) {
                    values.add(MySqlPackets.text(message, (int) MySqlPackets.number(message)));
                }
                rows.add(new Row(values));
                bytes += message.limit();
            }
        }
    }

    @Override
    public void close() {
        try (packets) {
            // Without this command, the server logs an aborted connection.
            packets.begin(new byte[] {QUIT});
        } catch (IOException _) {
            // The connection has broken already.
        }
    }
}
