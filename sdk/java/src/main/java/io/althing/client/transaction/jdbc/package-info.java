/// What makes the work of a transaction in a relational database happen once: barriers, an outbox,
/// messages whose sender is asked, and XA. For PostgreSQL, MySQL, MariaDB and H2.
@NullMarked
package io.althing.client.transaction.jdbc;

import org.jspecify.annotations.NullMarked;
