/// Authenticates gRPC clients, and tracks their sessions, settings and leases.
@NullMarked
package io.althing.protocol.rocketmq.client;

import org.jspecify.annotations.NullMarked;
