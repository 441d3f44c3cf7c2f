package io.althing.protocol.kubernetes.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpStream;
import io.althing.platform.endpoint.UrlEncoding;
import io.althing.store.data.Limit;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// One HTTP request and its response. Use it only on the virtual thread of the request, unless a
/// method says otherwise.
public final class KubernetesCall {
    @Limit(
            of = "warnings in one response of Kubernetes' API",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "further ones are left out")
    private static final int WARNING_BYTES_MAX = 4 << 10;

    private static final int WARNING_LENGTH_MAX = 1 << 10;

    private final HttpExchange exchange;
    private final CallsInProgress calls;
    private final String method;
    private final String path;
    private final String query;
    private final HttpHeaders headers;
    private final byte[] body;
    private final HttpHeaders responseHeaders = new DefaultHttpHeaders();

    /// The values for the header `Warning`. Guarded by its own lock, because the checks of a write
    /// add warnings from other threads.
    @GuardedBy("itself")
    private final Set<String> warnings = new LinkedHashSet<>();

    private int warningBytes;
    private @Nullable Map<String, List<String>> parameters;
    private @Nullable Supplier<UserInfo> identity;
    private @Nullable UserInfo user;
    private CallsInProgress.@Nullable Share share;
    private @Nullable HttpStream stream;

    /// Copies the needed parts of the request. It must be called within the handler of the
    /// exchange, while the request is still valid.
    KubernetesCall(HttpExchange exchange, CallsInProgress calls) {
        this.exchange = exchange;
        this.calls = calls;
        FullHttpRequest request = exchange.request();
        String[] uri = request.uri().split("\\?", 2);
        this.method = request.method().name();
        this.path = uri[0];
        this.query = uri.length > 1 ? uri[1] : "";
        this.headers = request.headers();
        this.body = ByteBufUtil.getBytes(request.content());
    }

    public String method() {
        return method;
    }

    /// Returns the path as the client has sent it.
    public String path() {
        return path;
    }

    public HttpHeaders headers() {
        return headers;
    }

    public String header(String name) {
        return String.join(",", headers.getAll(name));
    }

    public ClientConnection client() {
        return exchange.client();
    }

    /// Returns the record of this request for the views of who uses what.
    public RequestActivity activity() {
        return exchange.activity();
    }

    /// Returns a value that all requests on this connection share.
    public <T> Attribute<T> connectionAttribute(AttributeKey<T> key) {
        return exchange.connectionAttributes().attr(key);
    }

    /// Returns the query as the client has sent it, without the question mark.
    public String query() {
        return query;
    }

    public byte[] body() {
        return body;
    }

    /// Returns a parameter of the query; empty if it is absent.
    public String parameter(String name) {
        return parameters(name).stream().findFirst().orElse("");
    }

    /// Returns all values of a parameter that may be repeated.
    public List<String> parameters(String name) {
        if (parameters == null) {
            parameters = UrlEncoding.parameters(query);
        }
        return parameters.getOrDefault(name, List.of());
    }

    /// Returns whether a parameter is true; null if it is absent.
    public @Nullable Boolean optionalFlag(String name) {
        String value = parameter(name);
        return value.isEmpty() ? null : !value.equals("0") && !value.equalsIgnoreCase("false");
    }

    public boolean flag(String name) {
        return Boolean.TRUE.equals(optionalFlag(name));
    }

    /// Returns a parameter that is an integer; 0 if it is absent.
    public long number(String name) {
        String value = parameter(name);
        try {
            return value.isEmpty() ? 0 : Long.parseLong(value);
        } catch (NumberFormatException _) {
            throw ApiStatusException.badRequest("the parameter " + name + " must be an integer, not \"" + value + "\"");
        }
    }

    /// Sets the user of this request, and counts the request against the limits.
    ///
    /// @param current returns the user with its current groups; it is called again during long
    ///     responses
    void identify(Supplier<UserInfo> current) {
        identity = current;
        user = current.get();
        share = calls.admit(user.caller(), body.length);
    }

    /// Charges more memory to this request, until the request ends.
    ///
    /// @throws RuntimeException if the memory for requests is exhausted; the client then gets
    ///     status 429
    public void hold(long bytes) {
        Objects.requireNonNull(share, "the request is not in progress").hold(bytes);
    }

    private void release() {
        if (share != null) {
            share.close();
            share = null;
        }
    }

    /// Returns the user, with the groups that it had when the request began.
    public UserInfo user() {
        return Objects.requireNonNull(user, "a public route has no user");
    }

    /// Returns the user with its current groups. Long-running responses use it to check permissions
    /// again.
    ///
    /// @throws ApiStatusException if the user's credentials have been revoked
    public UserInfo currentUser() {
        return Objects.requireNonNull(identity, "a public route has no user").get();
    }

    /// Adds a header `Warning` to the response. Any thread may call it.
    public void warn(String text) {
        String plain = text.substring(0, Math.min(text.length(), WARNING_LENGTH_MAX))
                .replaceAll("\\p{Cntrl}", " ")
                .replaceAll("[\\\\\"]", "\\\\$0");
        // Netty writes each character of a header as one byte, so turn each UTF-8 byte into one character.
        String value = "299 - \"" + new String(plain.getBytes(UTF_8), StandardCharsets.ISO_8859_1) + "\"";
        synchronized (warnings) {
            if (warningBytes < WARNING_BYTES_MAX && warnings.add(value)) {
                warningBytes += value.length();
            }
        }
    }

    public void setResponseHeader(String name, String value) {
        responseHeaders.set(name, value);
    }

    public void respond(int status, ResponseFormat format, JsonNode object) {
        respond(
                status,
                format.mediaType(),
                flag("pretty") ? (object.toPrettyString() + "\n").getBytes(UTF_8) : ObjectJson.bytes(object));
    }

    public void respond(int status, String contentType, byte[]... parts) {
        exchange.respond(withHeaders(HttpExchange.response(status, contentType, Unpooled.wrappedBuffer(parts))));
    }

    /// Sends a rarely changing document with an `ETag`, or status 304 if the client already has it.
    public void respondCacheable(String contentType, byte[] document) {
        var checksum = new CRC32C();
        checksum.update(document);
        String tag = "\"%x-%x-%x\"".formatted(document.length, checksum.getValue(), Arrays.hashCode(document));
        responseHeaders.set(HttpHeaderNames.ETAG, tag).set(HttpHeaderNames.VARY, "Accept");
        if (header("If-None-Match").contains(tag)) {
            respond(304, contentType);
        } else {
            respond(200, contentType, document);
        }
    }

    /// Starts a streamed response of unknown length. The stream ends when the handler returns.
    public HttpStream stream(String contentType) {
        return open(200, contentType, false);
    }

    /// Starts a streamed response that waits for changes, such as a watch. Unlike with [#stream],
    /// the request then no longer counts against the limits for requests in progress.
    ///
    /// @param mayUpgrade whether a client that asks for a WebSocket gets one
    /// @param atStop is called when the member stops; it must end the stream, or make the handler
    ///     return soon
    public HttpStream follow(String contentType, boolean mayUpgrade, Consumer<HttpStream> atStop) {
        release();
        HttpStream opened = open(200, contentType, mayUpgrade);
        calls.endAtStop(opened, () -> atStop.accept(opened));
        return opened;
    }

    /// Switches to a WebSocket in both directions, which is closed when the member stops. As with
    /// [#follow], the request then no longer counts as in progress.
    public HttpStream webSocket(String subprotocol) {
        release();
        HttpStream opened = exchange.webSocket(subprotocol);
        stream = opened;
        calls.endAtStop(opened, opened::abort);
        return opened;
    }

    /// Starts the response of another server, which is cut off when the member stops. As with
    /// [#follow], the request then no longer counts as in progress.
    public HttpStream relay(int status, String contentType) {
        release();
        HttpStream opened = open(status, contentType, false);
        calls.endAtStop(opened, opened::abort);
        return opened;
    }

    private HttpStream open(int status, String contentType, boolean mayUpgrade) {
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
        head.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
        stream = exchange.stream(withHeaders(head), mayUpgrade);
        return stream;
    }

    private <R extends HttpResponse> R withHeaders(R response) {
        response.headers().add(responseHeaders).set(HttpHeaderNames.CACHE_CONTROL, "no-cache, private");
        synchronized (warnings) {
            response.headers().add(HttpHeaderNames.WARNING, warnings);
        }
        return response;
    }

    void fail(Throwable failure) {
        if (stream != null && failure.getCause() instanceof ClosedChannelException) {
            return;
        }
        ApiStatusException error = StatusResponses.of(failure);
        if (stream != null) {
            stream.abort();
            return;
        }
        ObjectNode status = error.status();
        JsonNode retry = status.at("/details/retryAfterSeconds");
        if (retry.isNumber()) {
            responseHeaders.set(HttpHeaderNames.RETRY_AFTER, retry.asText());
        }
        respond(error.code(), ResponseFormat.JSON, ObjectJson.bytes(status));
    }

    void end() {
        release();
        if (stream != null) {
            stream.end();
        }
    }

    public ClientRoute route() {
        return exchange.route();
    }
}
