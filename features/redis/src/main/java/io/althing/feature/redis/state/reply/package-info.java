/// The replies to Redis commands, independent of their encoding on the wire.
@NullMarked
package io.althing.feature.redis.state.reply;

import org.jspecify.annotations.NullMarked;
