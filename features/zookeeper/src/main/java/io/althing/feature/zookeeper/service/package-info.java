/// The native API of ZooKeeper's tree, and the deletion of containers and TTL nodes that are due.
@NullMarked
package io.althing.feature.zookeeper.service;

import org.jspecify.annotations.NullMarked;
