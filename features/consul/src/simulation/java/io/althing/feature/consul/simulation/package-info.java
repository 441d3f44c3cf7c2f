/// Simulated clients of Consul's keys, sessions and locks, and the model that checks them.
@NullMarked
package io.althing.feature.consul.simulation;

import org.jspecify.annotations.NullMarked;
