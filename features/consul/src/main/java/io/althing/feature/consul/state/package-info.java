/// Contains the replicated state of Consul's keys, sessions, events and prepared queries. Consul's
/// services, nodes and health checks are stored by the feature `registry`.
@NullMarked
package io.althing.feature.consul.state;

import org.jspecify.annotations.NullMarked;
