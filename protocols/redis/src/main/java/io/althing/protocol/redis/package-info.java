/// Redis' wire protocol, RESP2 and RESP3.
@NullMarked
package io.althing.protocol.redis;

import org.jspecify.annotations.NullMarked;
