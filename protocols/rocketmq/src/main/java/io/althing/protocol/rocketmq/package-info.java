/// Serves RocketMQ's clients with the topics and consumer groups of the state machine `messaging`.
///
/// The protocol has no state machine of its own, and every member serves all topics. RocketMQ has
/// two wire protocols, and each has its own port:
///
/// - Clients of RocketMQ 5 use gRPC. The package `client` authenticates them and tracks their
///   sessions, `message` handles their requests, and `wire` translates names, messages and errors.
///   The cluster decides which consumer gets which message, and tracks each delivery.
/// - Classic clients use a TCP protocol that RocketMQ calls remoting. The package `remoting`
///   encodes it, and `classic` plays both the name server and the broker. These consumers divide
///   the queues among themselves, pull by offset, and commit their offsets.
///
/// Each request becomes reads and writes of the messaging feature on behalf of the client's user.
/// Messages are stored in one format, uncompressed, so clients of all protocols can read them. A
/// member keeps only sessions in memory, which clients set up again after they reconnect.
@NullMarked
package io.althing.protocol.rocketmq;

import org.jspecify.annotations.NullMarked;
