/// Simulated clients that write, list and watch objects, and the model against which their results
/// are checked.
@NullMarked
package io.althing.feature.kubernetes.simulation.api;

import org.jspecify.annotations.NullMarked;
