/// The agent that runs on each machine beside the applications. It serves Consul's HTTP API and
/// DNS, runs the local health checks, and detects failed machines together with the other agents.
/// The agent is not a member of the cluster: it is a client of the members' Consul API.
///
/// **Requests.** `AgentHttpApi` answers reads of the catalog and of health from `QueryCache`, and
/// forwards most other requests to a member through `Servers`. DNS answers come from the same
/// cache. One thread for each cached query keeps its response current with blocking queries.
/// `CacheFiles` also saves the responses on disk, so the agent keeps answering while no member is
/// reachable, even after a restart.
///
/// **Failure detection.** `GossipLoop` runs the gossip protocol over `GossipSockets`. When another
/// agent fails, `NodeRegistry` marks the node of that agent as critical in the registry.
///
/// **Invariants.** The cache is keyed by query and token, so a client never sees a response that
/// was read with another token. The commands of script checks are stored only on this machine, so a
/// client of the registry cannot choose what runs here.
///
/// The subpackages `drift` and `node` contain the two other modes of `althing agent`.
@NullMarked
package io.althing.agent;

import org.jspecify.annotations.NullMarked;
