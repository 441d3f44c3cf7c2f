/// Metrics under the names that Consul gives them, for its dashboards and alerts.
@NullMarked
package io.althing.protocol.consul.metrics;

import org.jspecify.annotations.NullMarked;
