/// The `zk` commands. They read and write the tree of znodes that ZooKeeper clients see, and copy
/// such a tree from a ZooKeeper ensemble or its data directory.
@NullMarked
package io.althing.cli.zookeeper;

import org.jspecify.annotations.NullMarked;
