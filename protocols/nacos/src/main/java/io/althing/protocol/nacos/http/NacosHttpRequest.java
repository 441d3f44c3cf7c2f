package io.althing.protocol.nacos.http;

import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.UrlEncoding;
import io.althing.protocol.nacos.connection.NacosAuthenticator;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// A request of Nacos' HTTP API.
///
/// @param parameters of the URL and, for a form, of the body
/// @param headers a copy
record NacosHttpRequest(
        String method,
        String path,
        Map<String, List<String>> parameters,
        HttpHeaders headers,
        ClientConnection client) {
    private static final String BEARER = "Bearer ";

    /// @throws IllegalArgumentException if the URL or the form is not valid
    static NacosHttpRequest of(FullHttpRequest request, ClientConnection client) {
        var url = new QueryStringDecoder(request.uri());
        var parameters = new HashMap<>(UrlEncoding.parameters(url.rawQuery()));
        String type = request.headers().get(HttpHeaderNames.CONTENT_TYPE, "");
        if (type.toLowerCase(Locale.ROOT).startsWith("application/x-www-form-urlencoded")) {
            UrlEncoding.parameters(request.content().toString(StandardCharsets.ISO_8859_1))
                    .forEach((name, values) -> parameters
                            .computeIfAbsent(name, _ -> new ArrayList<>())
                            .addAll(values));
        }
        return new NacosHttpRequest(
                request.method().name(),
                // Clients before version 3 add a slash to some paths.
                url.rawPath().replaceFirst("/$", ""),
                parameters,
                request.headers().copy(),
                client);
    }

    /// The value of a parameter, which has other names in other versions of the API; empty for none.
    ///
    /// @throws IllegalArgumentException if the request has different values for it
    String parameter(String... names) {
        List<String> values = Stream.of(names)
                .flatMap(name -> parameters.getOrDefault(name, List.of()).stream())
                .filter(value -> !value.isEmpty())
                .distinct()
                .toList();
        if (values.size() > 1) {
            throw new IllegalArgumentException(
                    "the request has several values for " + String.join(" or ", names) + ": send one");
        }
        return values.isEmpty() ? "" : values.getFirst();
    }

    /// Whether a parameter is `true`, in any case: Python writes `True`.
    ///
    /// @throws IllegalArgumentException if it is neither true nor false
    boolean isSet(String name) {
        return switch (parameter(name).toLowerCase(Locale.ROOT)) {
            case "true", "1" -> true;
            case "false", "0", "" -> false;
            default -> throw new IllegalArgumentException(name + " must be true or false");
        };
    }

    /// Refuses parameters with which Nacos does something else than without them.
    ///
    /// @param instead what the client can do
    void refuse(String instead, String... names) {
        for (String name : names) {
            if (!parameter(name).isEmpty()) {
                throw new IllegalArgumentException("the parameter " + name + " is not supported: " + instead);
            }
        }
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
