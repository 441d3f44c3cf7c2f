package io.althing.example.transfer.business;

import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/// A service that takes part in transactions with a database of its own.
public interface Service {
    String name();

    /// Returns the SQL statements that create the service's tables and their initial rows.
    List<String> schema();

    /// Does the work of a call inside a database transaction. The work takes effect only once, even
    /// if the call arrives several times.
    Reply execute(Connection connection, Call call) throws SQLException;
}
