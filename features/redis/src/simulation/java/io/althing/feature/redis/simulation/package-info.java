/// Simulated clients of Redis' locks and counters, and the check of what they have seen.
@NullMarked
package io.althing.feature.redis.simulation;

import org.jspecify.annotations.NullMarked;
