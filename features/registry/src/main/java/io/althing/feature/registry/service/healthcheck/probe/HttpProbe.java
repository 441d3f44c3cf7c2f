package io.althing.feature.registry.service.healthcheck.probe;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.registry.state.model.Health;
import io.althing.node.transport.Channels;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Sends one HTTP request and evaluates the status code: 2xx is passing, 429 is a warning, and
/// everything else is critical.
final class HttpProbe extends SimpleChannelInboundHandler<HttpObject> {
    private final CompletableFuture<CheckResult> result;
    private final FullHttpRequest request;
    private final String title;

    /// This object's lock guards the body and [#response], because the thread that runs the check
    /// reads both after a timeout.
    @GuardedBy("this")
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();

    @GuardedBy("this")
    private @Nullable HttpResponse response;

    /// @param title the text with which the check's output begins
    HttpProbe(FullHttpRequest request, String title, CompletableFuture<CheckResult> result) {
        this.request = request;
        this.title = title;
        this.result = result;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        Channels.logFailure(context.writeAndFlush(request));
    }

    @Override
    protected synchronized void channelRead0(ChannelHandlerContext context, HttpObject part) throws IOException {
        if (part.decoderResult().isFailure()) {
            throw new IOException(
                    "the response is not valid: " + part.decoderResult().cause().getMessage());
        }
        if (part instanceof HttpResponse head) {
            // Skip a 1xx response: the final response follows it.
            response = head.status().codeClass() == HttpStatusClass.INFORMATIONAL ? null : head;
        }
        if (part instanceof HttpContent content) {
            ByteBuf bytes = content.content();
            bytes.readBytes(body, Math.min(bytes.readableBytes(), CheckResult.OUTPUT_BYTES_MAX - body.size()));
        }
        if (response != null && (part instanceof LastHttpContent || body.size() == CheckResult.OUTPUT_BYTES_MAX)) {
            result.complete(result(response));
        }
    }

    /// Returns the status and the headers of the response, or null if they have not arrived yet.
    synchronized @Nullable HttpResponse response() {
        return response;
    }

    /// Returns the result for a response. Its output has as much of the body as has arrived.
    synchronized CheckResult result(HttpResponse head) {
        String output = title + ": " + head.status() + " Output: " + body.toString(StandardCharsets.UTF_8);
        return new CheckResult(health(head.status()), output);
    }

    private static Health health(HttpResponseStatus status) {
        if (status.codeClass() == HttpStatusClass.SUCCESS) {
            return Health.PASSING;
        }
        return status.equals(HttpResponseStatus.TOO_MANY_REQUESTS) ? Health.WARNING : Health.CRITICAL;
    }
}
