package io.althing.compatibility.seata;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Function;
import javax.sql.DataSource;
import org.apache.seata.rm.datasource.DataSourceProxy;
import org.apache.seata.rm.datasource.xa.DataSourceProxyXA;
import org.postgresql.ds.PGSimpleDataSource;

/// A database with one account, which belongs to global transactions.
final class Bank {
    private static final String UNDO_LOG = """
            CREATE TABLE undo_log (id SERIAL PRIMARY KEY, branch_id BIGINT, xid VARCHAR(128), context VARCHAR(128),
            rollback_info BYTEA, log_status INT, log_created TIMESTAMP, log_modified TIMESTAMP, UNIQUE (xid, branch_id))
            """;

    /// As applications of other coordinators see it.
    final DataSource plain;

    private final DataSource proxy;

    private Bank(DataSource plain, Function<DataSource, DataSource> mode, int balance) throws SQLException {
        this.plain = plain;
        execute(UNDO_LOG);
        execute("CREATE TABLE account (id INT PRIMARY KEY, balance INT)");
        execute("INSERT INTO account VALUES (1, " + balance + ")");
        proxy = mode.apply(plain);
    }

    /// In AT mode.
    ///
    /// @param balance before the first transfer
    static Bank at(String url, int balance) throws SQLException {
        return new Bank(source(url), DataSourceProxy::new, balance);
    }

    static Bank xa(String url, int balance) throws SQLException {
        return new Bank(source(url), DataSourceProxyXA::new, balance);
    }

    private static DataSource source(String url) {
        var source = new PGSimpleDataSource();
        source.setUrl(url);
        return source;
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = plain.getConnection();
                var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /// Changes the balance in the current global transaction.
    void add(int amount) throws SQLException {
        try (Connection connection = proxy.getConnection();
                var statement = connection.prepareStatement("UPDATE account SET balance = balance + ? WHERE id = 1")) {
            statement.setInt(1, amount);
            statement.executeUpdate();
        }
    }

    int balance() throws SQLException {
        return number("SELECT balance FROM account");
    }

    int undoLogs() throws SQLException {
        return number("SELECT COUNT(*) FROM undo_log");
    }

    int number(String sql) throws SQLException {
        try (Connection connection = plain.getConnection();
                var statement = connection.createStatement();
                var result = statement.executeQuery(sql)) {
            result.next();
            return result.getInt(1);
        }
    }
}
