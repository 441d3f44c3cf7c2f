/// Serves RocketMQ's classic clients, for which each member acts as both name server and broker.
@NullMarked
package io.althing.protocol.rocketmq.classic;

import org.jspecify.annotations.NullMarked;
