/// The feature `zookeeper` stores ZooKeeper's tree of nodes (znodes) and its sessions. ZooKeeper's
/// wire protocol is a separate protocol that uses this feature.
///
/// **Data.** All data is in the tables of one state machine, `ZooKeeperModule`. A node's row is
/// keyed by its parent's path and its own name, so the children of a node are one range of keys. A
/// session is a lease with the same id, and its ephemeral nodes are attached to that lease. A zxid
/// is the revision of the change, plus a fixed offset if a tree was imported.
///
/// **Flow of a request.** A write is a `ZooKeeperRequest`, which is replicated through the log and
/// applied on every member. Each change of the tree also writes its events to one key (see
/// `TreeEvents`), so a single watch of that key receives all changes in order. Reads use a
/// `ZnodeTree` on one state of the store. On the leader, `DueZnodes` periodically deletes empty
/// containers and expired TTL nodes.
///
/// **Invariants.**
/// - A transaction takes effect completely or not at all.
/// - Every node except the root has a parent, and that parent is not ephemeral.
/// - An ephemeral node is deleted in the same revision in which its session ends.
/// - Only the latest connection of a session can write.
@NullMarked
package io.althing.feature.zookeeper;

import org.jspecify.annotations.NullMarked;
