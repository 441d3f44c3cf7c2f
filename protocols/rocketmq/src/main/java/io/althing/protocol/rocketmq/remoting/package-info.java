/// Encodes and decodes RocketMQ's classic protocol, which RocketMQ calls remoting: its frames,
/// codes and messages.
@NullMarked
package io.althing.protocol.rocketmq.remoting;

import org.jspecify.annotations.NullMarked;
