/// Simulated clients of locks, semaphores, elections and counters, and the check of what they hold.
@NullMarked
package io.althing.feature.coordination.simulation;

import org.jspecify.annotations.NullMarked;
