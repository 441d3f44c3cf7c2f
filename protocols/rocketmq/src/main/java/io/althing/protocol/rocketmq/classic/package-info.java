/// Serves RocketMQ's classic clients: each member is their name server and their only broker.
@NullMarked
package io.althing.protocol.rocketmq.classic;

import org.jspecify.annotations.NullMarked;
