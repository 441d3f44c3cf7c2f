/// Answers as a Sentinel, so that clients find another member after a failure.
@NullMarked
package io.althing.protocol.redis.sentinel;

import org.jspecify.annotations.NullMarked;
