/// Simulated nodes and drivers, and the runtime's reference counting among simulated processes.
@NullMarked
package io.althing.feature.tasks.simulation;

import org.jspecify.annotations.NullMarked;
