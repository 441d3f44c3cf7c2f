/// Performs single runs of health checks, by connecting to a target or by running a script.
@NullMarked
package io.althing.feature.registry.service.healthcheck.probe;

import org.jspecify.annotations.NullMarked;
