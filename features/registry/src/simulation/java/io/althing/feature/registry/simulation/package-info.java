/// Simulated owners of service instances, and the check of what the registry does with them.
@NullMarked
package io.althing.feature.registry.simulation;

import org.jspecify.annotations.NullMarked;
