package io.althing.protocol.consul.http;

import io.althing.node.Member;
import io.althing.platform.Datacenters;
import io.althing.platform.ProtocolContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// What all calls share.
///
/// @param ready registers the node of this member; completes when that is done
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

    /// The name of this cluster's data centre.
    public String datacenter() {
        return Datacenters.of(context).local();
    }

    /// The node of this member: clients that use the member as their agent register there.
    public String agentNode() {
        return member().status().name();
    }
}
