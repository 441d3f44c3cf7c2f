/// Kubernetes' controllers and scheduler in the simulator, with simulated nodes and users.
@NullMarked
package io.althing.feature.kubernetes.simulation.control;

import org.jspecify.annotations.NullMarked;
