package io.althing.platform.endpoint;

import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import io.netty.channel.ChannelHandler;
import io.netty.util.AttributeKey;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;

/// Ports for TCP. The server accepts connections once the member has caught up with the cluster,
/// limits their number together with those of the client port, does TLS, and closes a connection
/// whose client sends nothing in its first 10 s.
///
/// @param listen the setting that holds the URLs, one of the module's own
/// @param handlers makes the handlers of each connection, in the order in which they receive data:
///     codecs first. `channelActive` is called once the client can be talked to, with TLS after the
///     handshake. Handlers run on the event loop of all clients and must not block. An exception
///     that they do not catch closes the connection
/// @param detectsTls whether clients may use TLS on a `tcp://` port, too, if this member has a
///     certificate for clients. Only for protocols in which the client sends first
public record TcpEndpoint(
        ProtocolSetting<List<ListenUrl>> listen,
        Function<ClientConnection, List<ChannelHandler>> handlers,
        boolean detectsTls) {
    /// On a connection: counts bytes of memory that its handlers hold besides those in a decoder, or gives
    /// them back if the number is negative. The server closes connections that hold too much. For the
    /// event loop only.
    public static final AttributeKey<LongConsumer> HELD_MEMORY = AttributeKey.valueOf("held-memory");

    /// An endpoint with TLS on `tls://` ports only.
    public TcpEndpoint(
            ProtocolSetting<List<ListenUrl>> listen, Function<ClientConnection, List<ChannelHandler>> handlers) {
        this(listen, handlers, false);
    }
}
