package io.althing.platform.endpoint;

import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import java.util.List;
import java.util.function.Consumer;

/// Ports for HTTP/1.1, for a protocol whose clients expect one of their own. The server does the
/// same for it as for a [HttpRoute] and a [TcpEndpoint]: TLS, `--host-whitelist` and `--cors`,
/// limits for connections and for the time of a request.
///
/// @param listen the setting that holds the URLs, one of the module's own
/// @param bodyBytesMax a longer request gets the status 413, and its connection is closed
/// @param handler runs on the event loop of all clients, must not block, and responds now or later
/// @param routes what the handler serves: those of its [HttpRouter]
/// @param needsTls whether clients of `tcp://` ports can use TLS even if the operator has given no
///     certificate: the member then signs its own
/// @param tooLargeJson the body of the response with the status 413; empty for none
public record HttpEndpoint(
        ProtocolSetting<List<ListenUrl>> listen,
        int bodyBytesMax,
        Consumer<HttpExchange> handler,
        List<? extends RoutePattern> routes,
        boolean needsTls,
        String tooLargeJson) {
    public HttpEndpoint(
            ProtocolSetting<List<ListenUrl>> listen,
            int bodyBytesMax,
            Consumer<HttpExchange> handler,
            List<? extends RoutePattern> routes) {
        this(listen, bodyBytesMax, handler, routes, false, "");
    }
    /// An endpoint whose handler has no router.
    public HttpEndpoint(ProtocolSetting<List<ListenUrl>> listen, int bodyBytesMax, Consumer<HttpExchange> handler) {
        this(listen, bodyBytesMax, handler, List.of());
    }
}
