package io.althing.protocol.consul.http;

import io.althing.feature.registry.service.OwnServices;
import io.althing.node.Member;
import io.althing.platform.Datacenters;
import io.althing.platform.ProtocolContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The objects that all requests to Consul's API share.
///
/// @param ready starts registering this member's node, and returns a future that completes when the
///     node is registered
public record ApiEnvironment(
        ProtocolContext context,
        ConsulAuthenticator authenticator,
        QueryRunner queries,

        ResponseMemory memory,
        OtherDatacenters otherDatacenters,
        ApiMetrics metrics,
        Supplier<CompletableFuture<Void>> ready) {
    public Member member() {
        return context.member();
    }

    /// Returns the name of this cluster's data centre.
    public String datacenter() {
        return Datacenters.of(context).local();
    }

    /// Returns the name of this member's node. Clients that use the member as their agent register
    /// their services on it.
    public String agentNode() {
        return member().status().name();
    }

    public OwnServices ownServices() {
        return OwnServices.of(context);
    }
}
