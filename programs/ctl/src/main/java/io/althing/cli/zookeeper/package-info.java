/// The command `zk`: the tree that ZooKeeper's clients see, and moving it in from a ZooKeeper
/// ensemble.
@NullMarked
package io.althing.cli.zookeeper;

import org.jspecify.annotations.NullMarked;
