/// Implements the native gRPC API for ZooKeeper's tree, and deletes empty containers and expired
/// TTL nodes.
@NullMarked
package io.althing.feature.zookeeper.service;

import org.jspecify.annotations.NullMarked;
