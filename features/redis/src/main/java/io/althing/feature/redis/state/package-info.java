/// The state machine `redis`.
@NullMarked
package io.althing.feature.redis.state;

import org.jspecify.annotations.NullMarked;
