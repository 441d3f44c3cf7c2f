/// What each of Redis' commands does, with Redis' replies and errors.
@NullMarked
package io.althing.feature.redis.state.command;

import org.jspecify.annotations.NullMarked;
