package io.althing.feature.registry.service.healthcheck.probe;

import io.althing.feature.registry.state.model.CheckDefinition;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One request of an HTTP check: either the first request, or one after a redirect. Redirects
/// follow the rules of Go's HTTP client, which Consul uses.
///
/// @param headers the headers from the check's definition
record HttpCall(ProbeTarget target, HttpMethod method, HttpHeaders headers, String body) {
    private static final String HEADER_PREFIX = "header.";
    private static final Set<HttpMethod> WITH_BODY = Set.of(HttpMethod.POST, HttpMethod.PUT, HttpMethod.PATCH);
    private static final Set<Integer> REDIRECTS_TO_GET = Set.of(301, 302, 303);
    private static final Set<Integer> REDIRECTS_OF_REQUEST = Set.of(307, 308);

    /// Returns the first request of a check.
    ///
    /// @throws IllegalArgumentException if the definition's target, method or a header is not valid
    static HttpCall of(CheckDefinition definition) {
        HttpHeaders headers = new DefaultHttpHeaders();
        definition.options().forEach((name, value) -> {
            if (name.startsWith(HEADER_PREFIX)) {
                headers.set(name.substring(HEADER_PREFIX.length()), value);
            }
        });
        return new HttpCall(
                ProbeTarget.parse(definition.target()),
                HttpMethod.valueOf(definition.options().getOrDefault("method", "GET")),
                headers,
                definition.options().getOrDefault("body", ""));
    }

    FullHttpRequest request() {
        byte[] content = body.getBytes(StandardCharsets.UTF_8);
        var request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, method, target.absolutePath(), Unpooled.wrappedBuffer(content));
        request.headers()
                .set(HttpHeaderNames.HOST, target.authority())
                .set(HttpHeaderNames.USER_AGENT, "Althing Health Check")
                .set(HttpHeaderNames.ACCEPT, "text/plain, text/*, */*")
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        if (!target.login().isEmpty()) {
            request.headers().set(HttpHeaderNames.AUTHORIZATION, "Basic " + credentials());
        }
        request.headers().setAll(headers);
        // Agents reject script checks from requests with this header. The definition may not set the length either:
        // with a wrong length, the body could be read as a second request without the header.
        request.headers()
                .set(CheckRunner.HEADER, "true")
                .remove(HttpHeaderNames.TRANSFER_ENCODING)
                .remove(HttpHeaderNames.CONTENT_LENGTH);
        if (content.length > 0 || WITH_BODY.contains(method)) {
            request.headers().set(HttpHeaderNames.CONTENT_LENGTH, content.length);
        }
        return request;
    }

    private String credentials() {
        // Escape plus signs, and percent signs that start no escape, so that decoding keeps them.
        String encoded = target.login().replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25");
        String login = QueryStringDecoder.decodeComponent(encoded.contains(":") ? encoded : encoded + ":");
        return Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the request that a response redirects to, or null if the response is not a redirect.
    ///
    /// @throws IllegalArgumentException if the new location is not a valid HTTP or HTTPS URL
    @Nullable
    HttpCall redirected(HttpResponse response) {
        String location = response.headers().get(HttpHeaderNames.LOCATION, "");
        boolean isSameRequest = REDIRECTS_OF_REQUEST.contains(response.status().code());
        if (location.isEmpty()
                || !isSameRequest
                        && !REDIRECTS_TO_GET.contains(response.status().code())) {
            return null;
        }
        ProbeTarget next = target.resolve(location);
        if (!next.scheme().equals(target.scheme()) && !next.scheme().matches("https?")) {
            throw new IllegalArgumentException("the response redirects to a URL that is not http or https");
        }
        HttpHeaders kept = headers.copy();
        if (!next.host().equalsIgnoreCase(target.host())) {
            kept.remove(HttpHeaderNames.AUTHORIZATION)
                    .remove(HttpHeaderNames.PROXY_AUTHORIZATION)
                    .remove(HttpHeaderNames.COOKIE)
                    .remove(HttpHeaderNames.HOST);
        }
        return isSameRequest
                ? new HttpCall(next, method, kept, body)
                : new HttpCall(next, method.equals(HttpMethod.HEAD) ? method : HttpMethod.GET, kept, "");
    }
}
