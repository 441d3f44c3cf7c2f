package io.althing.platform.endpoint;

import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import io.netty.channel.ChannelHandler;
import java.util.List;
import java.util.function.Function;

/// Declares TCP ports for a protocol with its own wire format. The server accepts connections once
/// the member has caught up with the cluster, and provides TLS. The connections count towards the
/// same limit as those of the client port. The server closes a connection whose client sends
/// nothing in the first 10 s.
///
/// Handlers report the memory that they hold for a connection, apart from a decoder's buffer, to
/// the memory of its scope; see [ScopeHandler#scopeOf]. The server closes connections that hold too
/// much.
///
/// @param listen the module's setting that holds the URLs to listen on
/// @param handlers creates the Netty handlers for each connection, in the order in which they
///     receive data, so codecs come first. `channelActive` is called when the connection is ready,
///     with TLS after the handshake. Handlers run on an event loop that many clients share, and
///     must not block. An exception that they do not catch closes the connection
/// @param detectsTls whether clients may use TLS on a `tcp://` port too, if this member has a
///     certificate for clients. This works only for protocols in which the client sends first
public record TcpEndpoint(
        ProtocolSetting<List<ListenUrl>> listen,
        Function<ClientConnection, List<ChannelHandler>> handlers,
        boolean detectsTls) {
    /// Creates an endpoint that uses TLS only on `tls://` ports.
    public TcpEndpoint(
            ProtocolSetting<List<ListenUrl>> listen, Function<ClientConnection, List<ChannelHandler>> handlers) {
        this(listen, handlers, false);
    }
}
