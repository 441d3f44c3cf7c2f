package io.althing.client.transaction.jdbc;

import java.sql.Connection;

/// Work that runs inside a database transaction which the SDK manages. The work must neither commit
/// nor roll back.
///
/// @param <R> the type of the result
/// @param <X> the type of the checked exceptions
@FunctionalInterface
public interface JdbcWork<R, X extends Exception> {
    R run(Connection connection) throws X;
}
