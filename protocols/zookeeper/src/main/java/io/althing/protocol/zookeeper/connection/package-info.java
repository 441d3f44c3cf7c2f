/// Handles the connections of ZooKeeper's clients: the handshake, sessions, logins, and the
/// processing of requests in order.
@NullMarked
package io.althing.protocol.zookeeper.connection;

import org.jspecify.annotations.NullMarked;
