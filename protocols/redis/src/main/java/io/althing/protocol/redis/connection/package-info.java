/// Executes the commands of a connection in order.
@NullMarked
package io.althing.protocol.redis.connection;

import org.jspecify.annotations.NullMarked;
