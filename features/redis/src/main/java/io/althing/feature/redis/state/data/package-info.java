/// The tables of Redis' keys, and what commands read and change in them.
@NullMarked
package io.althing.feature.redis.state.data;

import org.jspecify.annotations.NullMarked;
