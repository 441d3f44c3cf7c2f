/// The agent that runs beside applications. It answers Consul's API and DNS from a cache, and finds
/// failed machines together with other agents.
@NullMarked
package io.althing.agent;

import org.jspecify.annotations.NullMarked;
