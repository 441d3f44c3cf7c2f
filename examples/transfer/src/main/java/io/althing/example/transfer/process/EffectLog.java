package io.althing.example.transfer.process;

import io.althing.client.transaction.Call;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;

/// Records each effect of a service as a row, in the same database transaction as the effect.
/// Unlike the barrier's table, this table has no unique key, so an effect that happens twice leaves
/// two rows.
public final class EffectLog {
    public static final String TABLE = "CREATE TABLE journal (transaction_id VARCHAR(128) NOT NULL,"
            + " branch VARCHAR(128) NOT NULL, direction VARCHAR(8) NOT NULL)";
    private static final String INSERT = "INSERT INTO journal VALUES (?, ?, ?)";
    private static final String SELECT = "SELECT transaction_id, branch, direction FROM journal";

    private EffectLog() {}

    /// A branch of a transaction.
    public record Part(String transaction, String branch) {}

    /// How often each kind of work was done for a branch.
    public record Effects(int tries, int forward, int backward) {
        static final Effects NONE = new Effects(0, 0, 0);

        private Effects and(Call.Direction direction) {
            return switch (direction) {
                case TRY -> new Effects(tries + 1, forward, backward);
                case FORWARD -> new Effects(tries, forward + 1, backward);
                case BACKWARD -> new Effects(tries, forward, backward + 1);
                case CHECK -> this;
            };
        }
    }

    static void add(Connection connection, Call call) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(INSERT)) {
            statement.setString(1, call.transaction());
            statement.setString(2, call.branch());
            statement.setString(3, call.direction().name());
            statement.executeUpdate();
        }
    }

    /// Reads the effects that one database has recorded, and adds them to `all`.
    public static void read(Connection connection, Map<Part, Effects> all) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(SELECT);
                ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                Call.Direction direction = Call.Direction.valueOf(rows.getString(3));
                Part part = new Part(rows.getString(1), rows.getString(2));
                all.put(part, all.getOrDefault(part, Effects.NONE).and(direction));
            }
        }
    }
}
