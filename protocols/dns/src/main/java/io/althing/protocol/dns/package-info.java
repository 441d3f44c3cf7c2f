/// Serves the service registry over DNS, with Consul's names such as `web.service.consul` and
/// Kubernetes' names below `cluster.local`.
///
/// **Data.** This protocol stores nothing. It answers from this member's copy of the registry,
/// which may lag behind the leader.
///
/// **Flow.** Queries arrive over UDP or TCP, and wait in a bounded queue for one dedicated thread.
/// That thread builds the response with the package `answer`. Queries for other domains can be
/// forwarded to recursors, which happens on other threads.
///
/// **Invariants.** DNS has no login, so every query acts as the user for anonymous clients. Full
/// responses over UDP are rate-limited for each network, because the sender's address can be
/// forged.
@NullMarked
package io.althing.protocol.dns;

import org.jspecify.annotations.NullMarked;
