/// Active health checks: runs those of the registry's checks that need it, on the members of the
/// cluster or on an agent beside the service.
@NullMarked
package io.althing.feature.registry.service.healthcheck;

import org.jspecify.annotations.NullMarked;
