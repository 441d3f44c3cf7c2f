/// Handles the requests of gRPC clients about topics, messages and consumer groups.
@NullMarked
package io.althing.protocol.rocketmq.message;

import org.jspecify.annotations.NullMarked;
