package io.althing.client.rpc;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ManagedChannelProvider.ProviderNotFoundException;
import io.grpc.NameResolverRegistry;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;

/// Channels to members that listen on Unix sockets. Not every transport of gRPC supports them.
final class UnixSocketChannels {
    /// gRPC's URI scheme for Unix sockets, with or without TLS.
    private static final String SCHEME = "unix";

    private UnixSocketChannels() {}

    static boolean isFor(URI endpoint) {
        return endpoint.getScheme().startsWith(SCHEME);
    }

    /// Returns a builder for a channel to a Unix socket.
    ///
    /// @param endpoint `unix:///path`, `unix://name` for a file in the working directory, or the
    ///     same with `unixs` for TLS
    /// @param resolvers the name resolvers of the gRPC transport in use
    /// @throws IllegalArgumentException if the transport does not support Unix sockets
    static ManagedChannelBuilder<?> builder(
            URI endpoint, ChannelCredentials credentials, NameResolverRegistry resolvers) {
        String file = endpoint.toString().replaceFirst("^unixs?://", "");
        try {
            // Without the resolver, gRPC would look the path up in the DNS.
            if (resolvers.getProviderForScheme(SCHEME) == null) {
                throw new IllegalArgumentException(unsupported(endpoint));
            }
            URI target = new URI(SCHEME, null, Path.of(file).toAbsolutePath().toString(), null);
            return Grpc.newChannelBuilder(target.toString(), credentials).overrideAuthority("localhost");
        } catch (ProviderNotFoundException | URISyntaxException e) {
            throw new IllegalArgumentException(unsupported(endpoint), e);
        }
    }

    private static String unsupported(URI endpoint) {
        return "cannot connect to " + endpoint + ": Unix sockets need Linux, and grpc-netty with"
                + " netty-transport-native-epoll on the class path, or grpc-netty-shaded";
    }
}
