/// Manages the gRPC connections of Nacos' clients: their requests, the responses, and the
/// notifications that a member pushes.
@NullMarked
package io.althing.protocol.nacos.connection;

import org.jspecify.annotations.NullMarked;
