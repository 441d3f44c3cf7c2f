/// Simulates nodes and drivers, and the distributed reference counting of the task runtime.
@NullMarked
package io.althing.feature.tasks.simulation;

import org.jspecify.annotations.NullMarked;
