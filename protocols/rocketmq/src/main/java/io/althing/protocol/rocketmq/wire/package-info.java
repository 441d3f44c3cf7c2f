/// Converts names, messages, times and errors between RocketMQ's gRPC API and the messaging
/// feature.
@NullMarked
package io.althing.protocol.rocketmq.wire;

import org.jspecify.annotations.NullMarked;
