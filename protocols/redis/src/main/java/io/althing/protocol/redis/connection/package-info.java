/// Handles the connections of Redis' clients, and executes the commands of each connection in
/// order.
@NullMarked
package io.althing.protocol.redis.connection;

import org.jspecify.annotations.NullMarked;
