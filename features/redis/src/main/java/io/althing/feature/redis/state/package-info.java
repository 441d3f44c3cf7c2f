/// The state machine `redis`, with its operations and their results.
@NullMarked
package io.althing.feature.redis.state;

import org.jspecify.annotations.NullMarked;
