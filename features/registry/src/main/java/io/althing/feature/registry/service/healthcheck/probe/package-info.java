/// Single runs of health checks over the network, or as programs.
@NullMarked
package io.althing.feature.registry.service.healthcheck.probe;

import org.jspecify.annotations.NullMarked;
