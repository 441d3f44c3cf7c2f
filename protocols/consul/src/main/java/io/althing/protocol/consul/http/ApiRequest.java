package io.althing.protocol.consul.http;

import io.althing.platform.endpoint.UrlEncoding;
import io.althing.store.data.Bytes;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A parsed HTTP request to Consul's API.
///
/// @param parts the values of the route's `{}` placeholders
/// @param token the client's token, or an empty string if it sent none
/// @param agentToken the token of the agent that forwarded the request, or an empty string if there
///     is none
record ApiRequest(
        String path,
        List<String> parts,
        Map<String, List<String>> parameters,
        String token,
        String agentToken,
        Bytes body) {
    private static final String BEARER = "Bearer ";

    /// Returns the value of the parameter `datacenter` or `dc`, or an empty string if both are
    /// missing.
    String datacenter() {
        String name = parameters.getOrDefault("datacenter", List.of("")).getFirst();
        return name.isEmpty() ? parameters.getOrDefault("dc", List.of("")).getFirst() : name;
    }

    static ApiRequest of(FullHttpRequest http, QueryStringDecoder uri, List<String> parts) {
        var parameters = new TreeMap<>(UrlEncoding.parameters(uri.rawQuery()));
        ParameterRules.ofHeaders(uri.path(), http.headers()::get)
                .forEach((name, value) -> parameters.merge(
                        name,
                        List.of(value),
                        (given, more) ->
                                Stream.concat(given.stream(), more.stream()).toList()));
        return new ApiRequest(
                uri.path(),
                parts,
                parameters,
                token(http, parameters),
                http.headers().get(ApiCall.AGENT_TOKEN_HEADER, ""),
                Bytes.wrap(ByteBufUtil.getBytes(http.content())));
    }

    private static String token(FullHttpRequest http, Map<String, List<String>> parameters) {
        String token = parameters.getOrDefault("token", List.of("")).getFirst();
        if (token.isEmpty()) {
            token = http.headers().get("X-Consul-Token", "");
        }
        String authorization = http.headers().get("Authorization", "");
        boolean isBearer = authorization.regionMatches(true, 0, BEARER, 0, BEARER.length());
        return token.isEmpty() && isBearer
                ? authorization.substring(BEARER.length()).strip()
                : token;
    }
}
