package io.althing.client.transaction.jdbc;

import java.sql.Connection;

/// Work in a database transaction that this SDK begins and ends: it must neither commit nor roll
/// back.
///
/// @param <R> type of the result
/// @param <X> type of the checked exceptions
@FunctionalInterface
public interface JdbcWork<R, X extends Exception> {
    R run(Connection connection) throws X;
}
