/// Compares the locks of Redis with those of other systems: their speed, and their behavior in a
/// failover.
@NullMarked
package io.althing.bench.redis;

import org.jspecify.annotations.NullMarked;
