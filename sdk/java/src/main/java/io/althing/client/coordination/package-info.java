/// Locks, semaphores, elections, barriers and counters. docs/use/coordination.md describes their
/// guarantees.
@NullMarked
package io.althing.client.coordination;

import org.jspecify.annotations.NullMarked;
