/// Transactions across services: sagas, TCC (try, confirm, cancel) and transactional messages.
/// Start with [Transactions].
///
/// A transaction has one *branch* for each *participant*, which is a service that does part of the
/// work. The cluster stores the transaction and its decision. It then makes each branch's *forward*
/// call to commit, or its *backward* call to roll back, and retries until the call succeeds. Calls
/// can arrive twice or late, so participants use a *barrier*, which records each call and filters
/// out duplicate and late ones.
@NullMarked
package io.althing.client.transaction;

import org.jspecify.annotations.NullMarked;
