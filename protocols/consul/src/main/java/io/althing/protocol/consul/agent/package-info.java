/// The routes of `/v1/agent`. Each member acts as a Consul agent; see [AgentRoutes].
@NullMarked
package io.althing.protocol.consul.agent;

import org.jspecify.annotations.NullMarked;
