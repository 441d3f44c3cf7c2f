/// Connects distributed transactions to relational databases. It supports PostgreSQL, MySQL,
/// MariaDB and H2.
///
/// - [JdbcBarrier] makes each call to a participant take effect only once.
/// - [Outbox] and [MessageSender] send a message if and only if a database transaction commits.
/// - [XaTransactions] commits work in several databases atomically.
@NullMarked
package io.althing.client.transaction.jdbc;

import org.jspecify.annotations.NullMarked;
