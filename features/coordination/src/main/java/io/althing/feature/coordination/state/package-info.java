/// Contains the state machine for locks, semaphores, elections, counters, rate limits and worker
/// numbers. It does not depend on the log or on any protocol.
@NullMarked
package io.althing.feature.coordination.state;

import org.jspecify.annotations.NullMarked;
