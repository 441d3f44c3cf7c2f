/// Implements Redis' wire protocol in the versions RESP2 and RESP3, so that existing Redis clients
/// can use the cluster.
///
/// **Data.** Keys and published messages are stored in the replicated state machine of the Redis
/// feature. Logins, subscriptions and the queued commands of a transaction exist only in the memory
/// of the member that the client is connected to.
///
/// **Flow.** The package `wire` decodes commands. The package `connection` collects pipelined
/// commands into groups. A group that writes becomes one log entry, and a group that only reads is
/// served by one linearizable read. The package `channel` delivers published messages to
/// subscribers. The package `sentinel` lets clients find another member after a failure.
///
/// **Invariants.**
///
/// - The commands of a connection take effect and are answered in order.
/// - The error `TRYAGAIN` is only sent for a command that had no effect.
/// - A subscriber that would miss a message is disconnected.
@NullMarked
package io.althing.protocol.redis;

import org.jspecify.annotations.NullMarked;
