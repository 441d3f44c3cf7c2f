/// Implements the Redis commands, with the same replies and error texts as Redis.
@NullMarked
package io.althing.feature.redis.state.command;

import org.jspecify.annotations.NullMarked;
