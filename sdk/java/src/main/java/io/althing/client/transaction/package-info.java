/// Transactions across services: sagas, TCC, and messages. The cluster keeps the transaction log
/// and makes the calls that are left after a decision, until they succeed.
@NullMarked
package io.althing.client.transaction;

import org.jspecify.annotations.NullMarked;
