package io.althing.protocol.nacos.http;

import io.althing.protocol.common.endpoint.ClientConnection;
import io.althing.protocol.nacos.connection.NacosAuthenticator;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A request of Nacos' HTTP API.
///
/// @param route method and path: `GET /nacos/v1/cs/configs`
/// @param parameters of the URL and, for a form, of the body
/// @param headers a copy
record HttpCall(String route, Map<String, List<String>> parameters, HttpHeaders headers, ClientConnection client) {
    private static final int PARAMETERS_MAX = 1_000;
    private static final String BEARER = "Bearer ";

    /// @throws IllegalArgumentException if the URL or the form is not valid
    static HttpCall of(FullHttpRequest request, ClientConnection client) {
        var url = new QueryStringDecoder(request.uri());
        var parameters = new HashMap<>(url.parameters());
        String type = request.headers().get(HttpHeaderNames.CONTENT_TYPE, "");
        if (type.startsWith("application/x-www-form-urlencoded")) {
            String form = request.content().toString(StandardCharsets.UTF_8);
            parameters.putAll(new QueryStringDecoder(form, StandardCharsets.UTF_8, false, PARAMETERS_MAX).parameters());
        }
        return new HttpCall(
                // Clients before version 3 add a slash to some paths.
                request.method() + " " + url.path().replaceFirst("/$", ""),
                parameters,
                request.headers().copy(),
                client);
    }

    /// The value of the first of these parameters that the request has; empty for none.
    String parameter(String... names) {
        for (String name : names) {
            List<String> values = parameters.getOrDefault(name, List.of());
            if (!values.isEmpty()) {
                return values.getFirst();
            }
        }
        return "";
    }

    /// Empty for none.
    String header(String name) {
        return headers.get(name, "");
    }

    /// The token that the client got when it logged in; empty for none.
    String token() {
        String authorization = header("Authorization");
        if (authorization.startsWith(BEARER)) {
            return authorization.substring(BEARER.length());
        }
        String token = parameter(NacosAuthenticator.TOKEN);
        return token.isEmpty() ? header(NacosAuthenticator.TOKEN) : token;
    }
}
