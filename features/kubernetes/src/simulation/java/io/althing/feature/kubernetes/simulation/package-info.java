/// The workloads and checks of the Kubernetes API in the simulator.
@NullMarked
package io.althing.feature.kubernetes.simulation;

import org.jspecify.annotations.NullMarked;
