/// The place of the simulated workload of Consul's state, and of its checks.
@NullMarked
package io.althing.feature.consul.simulation;

import org.jspecify.annotations.NullMarked;
