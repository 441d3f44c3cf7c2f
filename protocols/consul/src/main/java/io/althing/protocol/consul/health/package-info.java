/// The routes of `/v1/health`, which return health checks, and service instances with their health.
@NullMarked
package io.althing.protocol.consul.health;

import org.jspecify.annotations.NullMarked;
