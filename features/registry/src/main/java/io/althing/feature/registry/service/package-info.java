/// What a member does for the registry: health checks, copies of other data centres, the native API
/// and metrics.
@NullMarked
package io.althing.feature.registry.service;

import org.jspecify.annotations.NullMarked;
