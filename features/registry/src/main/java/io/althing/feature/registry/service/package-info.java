/// Contains the parts of the registry that run outside the state machine: health checks, copying
/// other data centres, the native API and metrics.
@NullMarked
package io.althing.feature.registry.service;

import org.jspecify.annotations.NullMarked;
