/// What the registry stores: nodes, service instances and health checks. Immutable.
@NullMarked
package io.althing.feature.registry.state.model;

import org.jspecify.annotations.NullMarked;
