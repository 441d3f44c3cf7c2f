/// The results of Redis' commands, apart from their form on the wire.
@NullMarked
package io.althing.feature.redis.state.reply;

import org.jspecify.annotations.NullMarked;
