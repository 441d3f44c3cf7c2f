package io.althing.example.transfer.business;

import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A service that reserves an amount before it is used: either customers' money or pieces of items.
///
/// @param rows the number of accounts or items
/// @param amount the initial amount of each account or item
record Reservations(String name, int rows, long amount) implements Service {
    private static final String TRY =
            "UPDATE supply SET free = free - ?, reserved = reserved + ? WHERE id = ? AND free >= ?";
    private static final String CONFIRM = "UPDATE supply SET reserved = reserved - ?, used = used + ? WHERE id = ?";
    private static final String CANCEL = "UPDATE supply SET reserved = reserved - ?, free = free + ? WHERE id = ?";

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE supply (id INT PRIMARY KEY, free BIGINT NOT NULL, reserved BIGINT NOT NULL,"
                        + " used BIGINT NOT NULL)",
                "INSERT INTO supply VALUES "
                        + IntStream.rangeClosed(1, rows)
                                .mapToObj(id -> "(" + id + ", " + amount + ", 0, 0)")
                                .collect(Collectors.joining(", ")));
    }

    @Override
    public Reply execute(Connection connection, Call call) throws SQLException {
        Amount wanted = Amount.parse(call.input().utf8());
        long count = wanted.amount();
        int id = wanted.id();
        if (call.direction() == Call.Direction.TRY) {
            return Sql.update(connection, TRY, count, count, id, count) == 1
                    ? Reply.done()
                    : Reply.refused(name + " " + id + " has less than " + count);
        }
        boolean isConfirmed = call.direction() == Call.Direction.FORWARD;
        Sql.update(connection, isConfirmed ? CONFIRM : CANCEL, count, count, id);
        return Reply.done();
    }

    static long used(Connection connection) throws SQLException {
        return Sql.number(connection, "SELECT SUM(used) FROM supply");
    }

    static long reserved(Connection connection) throws SQLException {
        return Sql.number(connection, "SELECT SUM(reserved) FROM supply");
    }

    static long total(Connection connection) throws SQLException {
        return Sql.number(connection, "SELECT SUM(free + reserved + used) FROM supply");
    }
}
