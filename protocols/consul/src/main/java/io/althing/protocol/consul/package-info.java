/// Implements Consul's HTTP API, so that Consul's clients and tools work unchanged. Each member
/// acts as both a Consul server and a Consul agent, and has a node with its own name.
///
/// **Data.** Nodes, service instances and health checks are stored in the service registry, which
/// other protocols share. Keys, sessions, events, prepared queries and ACLs are stored in the state
/// machine of the Consul feature. Consul's indexes are revisions of the store.
///
/// **Flow.** The package `http` finds the route, authenticates the request, and passes an `ApiCall`
/// to a handler. The handlers are in packages named after the parts of the API, such as `kv` and
/// `agent`. A blocking query waits until the index of its result grows. A request for another data
/// centre is answered from a local copy of that registry, or is forwarded.
///
/// **Invariants.**
///
/// - Reads are linearizable, unless the client asks for a stale read or reads a copy of another
///   registry.
/// - Lists leave out the entries that the caller may not read.
/// - Parameters and fields of Consul that are not supported are rejected with a reason.
@NullMarked
package io.althing.protocol.consul;

import org.jspecify.annotations.NullMarked;
