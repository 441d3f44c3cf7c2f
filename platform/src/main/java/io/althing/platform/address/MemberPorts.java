package io.althing.platform.address;

import io.althing.platform.endpoint.ServerAddress;
import java.util.List;

/// The ports of one member, and its settings for advertising them. Members request this from each
/// other as JSON, so each member needs settings only for itself. It is not replicated state.
///
/// @param host the host to advertise for a port that listens on all addresses, if nothing is known
///     about the client. It is also the host of the member's client URL
/// @param hasClientUrls whether the operator has set `--advertise-client-urls`, from which `host`
///     then comes
/// @param advertise the entries of `--advertise`
/// @param publishedAt the entries of `--published-at`
public record MemberPorts(
        String host, boolean hasClientUrls, List<Port> ports, List<String> advertise, List<String> publishedAt) {
    /// The name of the client port, which serves etcd's API and the native API.
    public static final String CLIENT_PORT = "etcd";

    public MemberPorts {
        ports = List.copyOf(ports);
        advertise = List.copyOf(advertise);
        publishedAt = List.copyOf(publishedAt);
    }

    /// What a port carries.
    public enum Kind {
        /// HTTP/1.1 and nothing else, so a proxy can add a path.
        HTTP,
        /// Anything else over TCP.
        TCP,
        UDP
    }

    /// One listening socket. A port has several sockets if it listens on several addresses.
    ///
    /// @param name the name of the port, such as `nacos-grpc`
    /// @param host the IP address to which the socket is bound, which can be a wildcard
    /// @param fixed the `host:port` that a setting of the protocol gives all clients; empty if none
    public record Port(String name, Kind kind, String host, int number, boolean isEncrypted, String fixed) {
        boolean isHttp() {
            return kind == Kind.HTTP;
        }

        String scheme() {
            return isEncrypted ? "https" : "http";
        }

        boolean isWildcard() {
            return ServerAddress.isWildcard(host);
        }

        boolean isLoopback() {
            return ServerAddress.isLoopback(host);
        }

        ServerAddress at(String reachedHost) {
            return new ServerAddress(scheme(), reachedHost, number, "");
        }
    }
}
