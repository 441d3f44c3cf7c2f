package io.althing.platform.endpoint;

import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import java.util.List;

/// Declares gRPC ports for a protocol whose clients expect a port of their own. As on the client
/// port, the server provides TLS, limits for connections and messages, and metrics. It accepts
/// calls even before the member has caught up with the cluster, so the services must check
/// `Member.isCaughtUp`.
///
/// @param listen the module's setting that holds the URLs to listen on
/// @param services the services; their handlers run on an event loop that many clients share, and
///     must not block
/// @param connections is notified on the event loop when a connection opens and closes. Attributes
///     that it adds are visible to all calls on the connection
/// @param detectsTls whether clients may use TLS on a `tcp://` port too. If the operator has
///     configured no certificate, the member generates a self-signed one, which encrypts but does
///     not prove the member's identity
public record GrpcEndpoint(
        ProtocolSetting<List<ListenUrl>> listen,
        List<ServerServiceDefinition> services,
        ServerTransportFilter connections,
        boolean detectsTls) {

    public GrpcEndpoint {
        services = List.copyOf(services);
    }
}
