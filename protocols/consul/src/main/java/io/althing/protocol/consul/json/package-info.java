/// Converts the nodes, service instances and health checks of the registry to and from Consul's
/// JSON.
@NullMarked
package io.althing.protocol.consul.json;

import org.jspecify.annotations.NullMarked;
