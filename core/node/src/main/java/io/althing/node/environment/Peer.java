package io.althing.node.environment;

import io.althing.raft.membership.MemberId;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Another member and its endpoints; the first one that accepts a connection is used.
public record Peer(MemberId id, List<Endpoint> endpoints) {
    public Peer {
        endpoints = List.copyOf(endpoints);
    }

    /// One address of a member.
    ///
    /// @param address an unresolved TCP address, or the file of a Unix socket
    /// @param isEncrypted whether the endpoint uses TLS
    public record Endpoint(SocketAddress address, boolean isEncrypted) {
        private static final Pattern UNIX = Pattern.compile("unix(s?)://(.+)");

        /// Parses a peer URL.
        ///
        /// @param url `http://host:port` or `https://host:port`. As in etcd, `unix://host:port` and
        ///     `unixs:///path` are also accepted; the part after `://` is then the socket's file
        /// @throws IllegalArgumentException if the text is not such a URL
        public static Endpoint of(String url) {
            Matcher unix = UNIX.matcher(url);
            return unix.matches()
                    ? new Endpoint(
                            UnixDomainSocketAddress.of(unix.group(2)),
                            !unix.group(1).isEmpty())
                    : new Endpoint(Peer.address(url), url.startsWith("https:"));
        }

        /// The host name that the endpoint's certificate must be valid for.
        public String host() {
            return switch (address) {
                case InetSocketAddress tcp -> tcp.getHostString();
                case UnixDomainSocketAddress file
                when file.toString().matches("[^/]+:\\d+") -> file.toString().replaceFirst(":\\d+$", "");
                default -> "localhost";
            };
        }

        /// Returns `host:port`, or the path of the Unix socket.
        @Override
        public String toString() {
            return address instanceof InetSocketAddress tcp
                    ? tcp.getHostString() + ":" + tcp.getPort()
                    : address.toString();
        }
    }

    /// Creates a peer from its URLs; see [Endpoint#of].
    ///
    /// @throws IllegalArgumentException if a URL is invalid
    public static Peer at(MemberId id, List<String> urls) {
        return new Peer(id, urls.stream().map(Endpoint::of).toList());
    }

    private static InetSocketAddress address(String url) {
        URI uri = URI.create(url);
        String host = uri.getHost();
        if (host == null || uri.getPort() < 0) {
            throw new IllegalArgumentException("no host and port in URL " + url);
        }
        String bare = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        return InetSocketAddress.createUnresolved(bare, uri.getPort());
    }
}
