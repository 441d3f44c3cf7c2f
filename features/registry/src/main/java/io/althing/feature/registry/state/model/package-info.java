/// Defines the values that the registry stores: nodes, service instances and health checks. All
/// types are immutable.
@NullMarked
package io.althing.feature.registry.state.model;

import org.jspecify.annotations.NullMarked;
