/// Encodes and decodes the frames of ZooKeeper's protocol. The record classes inside the frames
/// come from ZooKeeper's own library.
@NullMarked
package io.althing.protocol.zookeeper.wire;

import org.jspecify.annotations.NullMarked;
