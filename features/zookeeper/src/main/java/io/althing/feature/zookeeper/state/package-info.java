/// The replicated state of ZooKeeper's data model: the tree of znodes, sessions and ephemeral
/// nodes. Knows no wire protocol.
@NullMarked
package io.althing.feature.zookeeper.state;

import org.jspecify.annotations.NullMarked;
