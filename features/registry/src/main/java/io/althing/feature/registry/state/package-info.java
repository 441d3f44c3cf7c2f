/// Contains the replicated state of the registry: services, their instances, the nodes that run
/// them, and their health checks. The same data serves Consul's clients, DNS and the SDK.
@NullMarked
package io.althing.feature.registry.state;

import org.jspecify.annotations.NullMarked;
