/// Finds the real client of a connection or a request that a trusted proxy has forwarded.
///
/// [TrustedProxies] admits each connection to a port for clients. The rest of the server and all
/// protocols need no knowledge of proxies: they get the client from `NettyChannels`, from the
/// attributes of a gRPC call, or from `ClientConnection`.
@NullMarked
package io.althing.server.proxy;

import org.jspecify.annotations.NullMarked;
