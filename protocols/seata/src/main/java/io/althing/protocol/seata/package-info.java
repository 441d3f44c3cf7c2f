/// Implements Seata's protocol, so that the cluster is the transaction coordinator for applications
/// that use Seata's client.
///
/// **Data.** Transactions, branches and row locks are stored in the transaction log, which is the
/// replicated state of the transactions feature. A member itself only remembers which applications
/// are connected to it, and which resources they have registered.
///
/// **Flow.** The package `wire` decodes frames. The package `connection` registers the application
/// and passes its requests to the package `transaction`, which writes them to the transaction log.
/// After a transaction is decided, a member calls an application over the application's own
/// connection to commit or roll back each branch. The package `discovery` registers the member in
/// the registries where clients look for a coordinator.
///
/// **Invariants.** A commit or a rollback gets no response while its outcome is unknown, because
/// clients treat a response as a success. A branch may be called more than once. Only a connection
/// whose user may change the transaction is called.
@NullMarked
package io.althing.protocol.seata;

import org.jspecify.annotations.NullMarked;
