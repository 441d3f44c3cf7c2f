/// Compares the locks of Redis with those of other systems, by their speed and in a failover.
@NullMarked
package io.althing.bench.redis;

import org.jspecify.annotations.NullMarked;
