/// Decodes commands and encodes replies in Redis' serialization protocol, RESP2 and RESP3.
@NullMarked
package io.althing.protocol.redis.wire;

import org.jspecify.annotations.NullMarked;
