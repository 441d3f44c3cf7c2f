/// Schedules active health checks, such as HTTP checks, and reports their results to the registry.
/// The checks run on the members of the cluster, or on an agent next to the service.
@NullMarked
package io.althing.feature.registry.service.healthcheck;

import org.jspecify.annotations.NullMarked;
