/// The transactions feature: a replicated coordinator for transactions across services. It supports
/// sagas, TCC, XA, transactional messages, and Seata's AT and saga modes.
///
/// **Data.** The state machine in the package `state` is the *transaction log*. It stores each
/// transaction with its decision and its *branches*. A branch is the part of one participant. It
/// has a *forward call* (a saga step, a confirm or a commit) and a *backward call* (a compensation,
/// a cancel or a rollback). The log also stores which calls are due, and the row locks of AT
/// transactions.
///
/// **Flow.** An application begins a transaction, adds branches, and decides to commit or to roll
/// back. One log entry records the decision and makes the first calls due. The coordinator in the
/// package `service` runs on the leader. It calls the participants, and writes each outcome back to
/// the log, which makes the next calls due or ends the transaction.
///
/// **Invariants.**
///
/// - A decision is replicated before any participant is told about it. Only a saga can still turn
///   from committing to rolling back.
/// - The coordinator keeps no state that a new leader needs. A call stays due until its outcome is
///   in the log.
/// - A call can therefore arrive several times, or late. Participants protect themselves with a
///   *barrier*: a record of which actions of a branch they have already done.
@NullMarked
package io.althing.feature.transactions;

import org.jspecify.annotations.NullMarked;
