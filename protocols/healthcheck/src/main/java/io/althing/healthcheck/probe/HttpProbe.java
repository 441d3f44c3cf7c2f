package io.althing.healthcheck.probe;

import io.althing.registry.model.CheckDefinition;
import io.althing.registry.model.Health;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Sends one HTTP request: 2xx is passing, 429 a warning, everything else critical. Redirects are not
/// followed, as they could lead to addresses that checks may not connect to.
final class HttpProbe extends SimpleChannelInboundHandler<HttpObject> {
    private static final String HEADER_PREFIX = "header.";

    private final CompletableFuture<CheckResult> result;
    private final FullHttpRequest request;
    private final String title;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private @Nullable HttpResponseStatus status;

    /// @throws IllegalArgumentException if the definition has a method or header that HTTP forbids
    HttpProbe(CheckDefinition definition, Target target, CompletableFuture<CheckResult> result) {
        this.result = result;
        URI uri = target.uri();
        String path = uri.getRawPath() == null || uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        HttpMethod method = HttpMethod.valueOf(definition.options().getOrDefault("method", "GET"));
        byte[] content = definition.options().getOrDefault("body", "").getBytes(StandardCharsets.UTF_8);
        this.title = "HTTP " + method + " " + definition.target();
        this.request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                method,
                uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery(),
                Unpooled.wrappedBuffer(content));
        request.headers()
                .set(HttpHeaderNames.HOST, target.authority())
                .set(HttpHeaderNames.USER_AGENT, "Althing Health Check")
                .set(HttpHeaderNames.ACCEPT, "text/plain, text/*, */*")
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        definition.options().forEach((name, value) -> {
            if (name.startsWith(HEADER_PREFIX)) {
                request.headers().set(name.substring(HEADER_PREFIX.length()), value);
            }
        });
        // Agents refuse scripts from requests with this header. With another length, the body could
        // be a second request without it.
        request.headers().set(CheckRunner.HEADER, "true").remove(HttpHeaderNames.TRANSFER_ENCODING);
        if (content.length > 0) {
            request.headers().set(HttpHeaderNames.CONTENT_LENGTH, content.length);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.writeAndFlush(request);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) throws IOException {
        if (part instanceof HttpResponse response) {
            // 1xx precedes the response.
            status = response.status().codeClass() == HttpStatusClass.INFORMATIONAL ? null : response.status();
        }
        if (part instanceof HttpContent content) {
            ByteBuf bytes = content.content();
            bytes.readBytes(body, Math.min(bytes.readableBytes(), CheckResult.OUTPUT_BYTES_MAX - body.size()));
        }
        if (status != null && (part instanceof LastHttpContent || body.size() == CheckResult.OUTPUT_BYTES_MAX)) {
            String output = title + ": " + status + " Output: " + body.toString(StandardCharsets.UTF_8);
            result.complete(new CheckResult(health(status), output));
        }
    }

    private static Health health(HttpResponseStatus status) {
        if (status.codeClass() == HttpStatusClass.SUCCESS) {
            return Health.PASSING;
        }
        return status.equals(HttpResponseStatus.TOO_MANY_REQUESTS) ? Health.WARNING : Health.CRITICAL;
    }
}
