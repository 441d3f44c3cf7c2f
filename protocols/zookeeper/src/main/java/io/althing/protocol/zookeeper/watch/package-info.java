/// Keeps the watches of ZooKeeper's clients, fires their events, and provides the state of the tree
/// that connections read.
@NullMarked
package io.althing.protocol.zookeeper.watch;

import org.jspecify.annotations.NullMarked;
