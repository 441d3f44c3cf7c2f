/// The wire format of RocketMQ's classic protocol, which it calls remoting: frames, codes and messages.
@NullMarked
package io.althing.protocol.rocketmq.remoting;

import org.jspecify.annotations.NullMarked;
