package io.althing.example.transfer.business;

import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A bank. The branches `withdraw` and `deposit` of a saga change one account each.
final class Bank implements Service {
    static final String WITHDRAW = "withdraw";
    static final String DEPOSIT = "deposit";
    static final int ACCOUNTS = 100;
    static final long CENTS = 10_000;

    /// Accounts whose number is divisible by this value are closed and accept no deposits.
    private static final int CLOSED = 20;

    private final String name;

    Bank(String name) {
        this.name = name;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE account (id INT PRIMARY KEY, cents BIGINT NOT NULL, closed BOOLEAN NOT NULL)",
                "INSERT INTO account VALUES "
                        + IntStream.rangeClosed(1, ACCOUNTS)
                                .mapToObj(id -> "(" + id + ", " + CENTS + ", " + (id % CLOSED == 0) + ")")
                                .collect(Collectors.joining(", ")));
    }

    @Override
    public Reply execute(Connection connection, Call call) throws SQLException {
        Amount amount = Amount.parse(call.input().utf8());
        boolean isWithdrawal = call.branch().equals(WITHDRAW);
        if (call.direction() == Call.Direction.BACKWARD) {
            // An undo must always succeed, even if it overdraws the account.
            change(connection, "UPDATE account SET cents = cents + ? WHERE id = ?", isWithdrawal, amount);
            return Reply.done();
        }
        if (isWithdrawal) {
            String withdraw = "UPDATE account SET cents = cents - ? WHERE id = ? AND cents >= ?";
            return Sql.update(connection, withdraw, amount.amount(), amount.id(), amount.amount()) == 1
                    ? Reply.done()
                    : Reply.refused("account " + amount.id() + " has less than " + amount.amount() + " cents");
        }
        String deposit = "UPDATE account SET cents = cents + ? WHERE id = ? AND NOT closed";
        return Sql.update(connection, deposit, amount.amount(), amount.id()) == 1
                ? Reply.done()
                : Reply.refused("account " + amount.id() + " is closed");
    }

    private static void change(Connection connection, String statement, boolean isAddition, Amount amount)
            throws SQLException {
        Sql.update(connection, statement, isAddition ? amount.amount() : -amount.amount(), amount.id());
    }
}
