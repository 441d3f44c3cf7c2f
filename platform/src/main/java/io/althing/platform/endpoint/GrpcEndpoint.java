package io.althing.platform.endpoint;

import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import java.util.List;

/// Ports for gRPC, for a protocol whose clients expect one of their own. The server does the same
/// for it as for the client port: TLS, limits for connections and messages, metrics. It accepts
/// calls before the member has caught up with the cluster: the services check
/// `Member.isCaughtUp`.
///
/// @param listen the setting that holds the URLs, one of the module's own
/// @param services handlers run on the event loop of all clients and must not block
/// @param connections is told when a connection begins and ends, on its event loop. Attributes that
///     it adds are those of all calls on the connection
/// @param detectsTls whether clients may use TLS on a `tcp://` port, too. Without a certificate for
///     clients, the member makes one that encrypts, but does not authenticate
public record GrpcEndpoint(
        ProtocolSetting<List<ListenUrl>> listen,
        List<ServerServiceDefinition> services,
        ServerTransportFilter connections,
        boolean detectsTls) {
    /// An endpoint with TLS on `tls://` ports only.
    public GrpcEndpoint(
            ProtocolSetting<List<ListenUrl>> listen,
            List<ServerServiceDefinition> services,
            ServerTransportFilter connections) {
        this(listen, services, connections, false);
    }

    public GrpcEndpoint {
        services = List.copyOf(services);
    }
}
