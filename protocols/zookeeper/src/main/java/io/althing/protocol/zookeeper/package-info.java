/// Implements ZooKeeper's wire protocol, so that existing ZooKeeper clients can use the cluster
/// unchanged.
///
/// **Data.** Nodes and sessions are stored in the replicated state machine of the ZooKeeper
/// feature, and each session is a lease. Connections, logins and watches exist only in the memory
/// of the member that the client is connected to.
///
/// **Flow.** The package `wire` decodes frames. The package `connection` queues the requests of
/// each connection. It replicates consecutive writes together, and serves reads from this member's
/// copy of the tree. The package `watch` turns changes of the tree into watch events. The package
/// `admin` answers four-letter commands and the commands of ZooKeeper's admin server. All
/// connections of a member run on one event loop, so they share state without locks.
///
/// **Invariants.**
///
/// - The requests of a connection are processed and answered in order.
/// - A client receives a watch event before it can read the change that caused the event.
/// - If the outcome of a write is unknown, the connection is closed, so that no later write can
///   overtake it.
@NullMarked
package io.althing.protocol.zookeeper;

import org.jspecify.annotations.NullMarked;
