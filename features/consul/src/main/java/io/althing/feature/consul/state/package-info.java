/// Consul's keys, sessions, events and prepared queries. Its services, nodes and checks are those of
/// the registry.
@NullMarked
package io.althing.feature.consul.state;

import org.jspecify.annotations.NullMarked;
