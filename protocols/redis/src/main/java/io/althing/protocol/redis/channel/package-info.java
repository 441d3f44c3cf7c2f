/// Passes published messages to the subscribers that are connected to this member.
@NullMarked
package io.althing.protocol.redis.channel;

import org.jspecify.annotations.NullMarked;
