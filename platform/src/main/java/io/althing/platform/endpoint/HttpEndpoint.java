package io.althing.platform.endpoint;

import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import java.util.List;
import java.util.function.Consumer;

/// Declares HTTP/1.1 ports for a protocol whose clients expect a port of their own. The server
/// provides TLS, checks `--host-whitelist` and `--cors`, and limits the number of connections and
/// the time for a request.
///
/// @param listen the module's setting that holds the URLs to listen on
/// @param bodyBytesMax the maximum size of a request body. A larger request gets the status 413,
///     and its connection is closed
/// @param handler handles each request, and may respond later. It runs on an event loop that many
///     clients share, and must not block
/// @param routes the routes that the handler serves, from its [HttpRouter]
/// @param needsTls whether clients of `tcp://` ports can use TLS even if the operator has
///     configured no certificate. The member then generates a self-signed one
/// @param tooLargeJson the body of the response with the status 413; empty for no body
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
}
