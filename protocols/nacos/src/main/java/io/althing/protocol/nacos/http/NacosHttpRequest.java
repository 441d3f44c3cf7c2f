package io.althing.protocol.nacos.http;

import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.UrlEncoding;
import io.althing.platform.expansion.Expansion;
import io.althing.protocol.nacos.config.NacosConfigs;
import io.althing.protocol.nacos.connection.NacosAuthenticator;
import io.althing.protocol.nacos.naming.ServiceId;
import io.althing.store.data.Bytes;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A parsed request of Nacos' HTTP API.
///
/// @param parameters the parameters from the URL and, if the body is a form, from the body
/// @param headers a copy of the request's headers
/// @param upload the content of the part `file` of a multipart form; empty if there is none
record NacosHttpRequest(
        String method,
        String path,
        Map<String, List<String>> parameters,
        HttpHeaders headers,
        Bytes upload,
        ClientConnection client,
        ClientRoute route,
        RequestActivity activity) {
    /// @param path the request's path with the context path `/nacos`
    /// @throws IllegalArgumentException if the URL or the form is not valid
    static NacosHttpRequest of(HttpExchange exchange, String path) {
        FullHttpRequest request = exchange.request();
        var url = new QueryStringDecoder(request.uri());
        var parameters = new HashMap<>(UrlEncoding.parameters(url.rawQuery()));
        String type = request.headers().get(HttpHeaderNames.CONTENT_TYPE, "");
        if (type.toLowerCase(Locale.ROOT).startsWith("application/x-www-form-urlencoded")) {
            UrlEncoding.parameters(request.content().toString(StandardCharsets.ISO_8859_1))
                    .forEach((name, values) -> parameters
                            .computeIfAbsent(name, _ -> new ArrayList<>())
                            .addAll(values));
        }
        Bytes upload = Bytes.EMPTY;
        if (type.toLowerCase(Locale.ROOT).startsWith("multipart/form-data")) {
            var parts = MultipartForm.parts(type, request.content().toString(StandardCharsets.ISO_8859_1));
            upload = Bytes.wrap(Objects.requireNonNullElse(parts.remove("file"), new byte[0]));
            parts.forEach((name, value) ->
                    parameters.computeIfAbsent(name, _ -> new ArrayList<>()).add(text(value)));
        }
        return new NacosHttpRequest(
                request.method().name(),
                path,
                parameters,
                request.headers().copy(),
                upload,
                exchange.client(),
                exchange.route(),
                exchange.activity());
    }

    private static String text(byte[] value) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(value))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("a part of the form is not UTF-8", e);
        }
    }

    /// Returns the version of the API that the request uses, from 1 to 3.
    int version() {
        return path.startsWith("/nacos/v3/") ? 3 : path.startsWith("/nacos/v2/") ? 2 : 1;
    }

    /// Returns a JSON response with the data, in the format of the request's API version.
    NacosHttpResponse respond(Object data) {
        return version() == 1 ? NacosHttpResponse.json(data) : NacosHttpResponse.result(data);
    }

    /// Returns a response with a single value such as `ok`. It is plain text in version 1, and
    /// wrapped in JSON in later versions.
    NacosHttpResponse done(Object word) {
        return version() == 1 ? NacosHttpResponse.text(200, word.toString()) : NacosHttpResponse.result(word);
    }

    String tenant() {
        return parameter("tenant", "namespaceId");
    }

    /// Returns the name of a tenant for the request's API version. The public tenant is `public` in
    /// version 3, and empty in earlier versions.
    String spelling(String tenant) {
        return tenant.isEmpty() && version() == 3 ? NacosConfigs.PUBLIC_TENANT : tenant;
    }

    NamespaceId file(NacosConfigs configs) {
        return configs.namespace(tenant(), parameter("group", "groupName"), parameter("dataId"));
    }

    ServiceId service() {
        return ServiceId.of(parameter("namespaceId"), parameter("groupName"), parameter("serviceName"));
    }

    /// Returns the values of a comma-separated parameter. The arguments are alternative names of
    /// that parameter.
    Set<String> names(String... names) {
        return Expansion.splitAtCommas(parameter(names)).stream()
                .filter(each -> !each.isEmpty())
                .collect(Collectors.toSet());
    }

    /// Returns the value of a required numeric parameter.
    ///
    /// @throws IllegalArgumentException if the parameter is missing, or is not a number from `min`
    ///     to `max`
    long number(String name, long min, long max) {
        String text = parameter(name);
        long number = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : -1;
        if (number < min || number > max) {
            throw new IllegalArgumentException(
                    "the parameter " + name + " must be a number from " + min + " to " + max);
        }
        return number;
    }

    /// Returns the value of a parameter, or an empty string if it is absent.
    ///
    /// @param names the alternative names that the parameter has in the versions of the API
    /// @throws IllegalArgumentException if the request has different values for the parameter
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

    /// Returns whether the request has a parameter, even an empty one.
    boolean has(String name) {
        return parameters.containsKey(name);
    }

    /// Returns whether a parameter is `true` or `1`. Case is ignored, because Python writes `True`.
    /// An absent parameter is false.
    ///
    /// @throws IllegalArgumentException if the value is neither true nor false
    boolean isSet(String name) {
        return switch (parameter(name).toLowerCase(Locale.ROOT)) {
            case "true", "1" -> true;
            case "false", "0", "" -> false;
            default -> throw new IllegalArgumentException(name + " must be true or false");
        };
    }

    /// Throws if the request has one of these unsupported parameters. Use it for parameters that
    /// change what Nacos does, and that therefore must not be ignored.
    ///
    /// @param instead advice for the error message about what the client can do instead
    void refuse(String instead, String... names) {
        for (String name : names) {
            if (!parameter(name).isEmpty()) {
                throw new IllegalArgumentException("the parameter " + name + " is not supported: " + instead);
            }
        }
    }

    /// Returns the value of a header, or an empty string if it is absent.
    String header(String name) {
        return headers.get(name, "");
    }

    /// Returns the client's credentials: the token from its login, or `user:password`, or an empty
    /// string if it sent neither. The Node.js client never logs in, and sends its password with
    /// each request.
    String token() {
        String ofHeader = TokenCallers.token(headers);
        if (!ofHeader.isEmpty() && header("Authorization").matches("(Bearer|Basic) .*")) {
            return ofHeader;
        }
        String token = parameter(NacosAuthenticator.TOKEN);
        token = token.isEmpty() ? header(NacosAuthenticator.TOKEN) : token;
        return token.isEmpty() && !parameter("password").isEmpty()
                ? parameter("username") + ":" + parameter("password")
                : token;
    }
}
