/// Contains the replicated state of ZooKeeper's data model: the tree of znodes, sessions and
/// ephemeral nodes. This package does not depend on the wire protocol.
@NullMarked
package io.althing.feature.zookeeper.state;

import org.jspecify.annotations.NullMarked;
