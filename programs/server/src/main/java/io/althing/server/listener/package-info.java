/// The network ports for clients and monitoring systems: the client port, which serves gRPC and
/// HTTP/1.1, the metrics ports, and the ports of individual protocols.
@NullMarked
package io.althing.server.listener;

import org.jspecify.annotations.NullMarked;
