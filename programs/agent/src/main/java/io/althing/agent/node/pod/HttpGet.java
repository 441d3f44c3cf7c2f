package io.althing.agent.node.pod;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.platform.OutboundConnections;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;

/// Sends the request of an `httpGet` action, and reports the status code. The JDK's client is not
/// used, because it rejects the header `Host` and keeps connections open. The response is not
/// decoded beyond its status code, so that a shell script can answer a probe.
final class HttpGet extends SimpleChannelInboundHandler<ByteBuf> {
    private static final int RESPONSE_BYTES_MAX = 10 << 10;
    private static final int STATUS_LINE_LENGTH = "HTTP/1.1 200".length();

    private final JsonNode action;
    private final String authority;
    private final CompletableFuture<Integer> status;
    private final StringBuilder response = new StringBuilder();

    HttpGet(JsonNode action, String authority, CompletableFuture<Integer> status) {
        this.action = action;
        this.authority = authority;
        this.status = status;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws SSLException {
        context.pipeline().addFirst(new HttpRequestEncoder());
        if (action.path("scheme").asText().equals("HTTPS")) {
            // As in Kubernetes, the certificate is not verified, because it rarely names the address of a pod.
            var tls = SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .endpointIdentificationAlgorithm(null)
                    .build()
                    .newHandler(context.alloc());
            tls.setHandshakeTimeoutMillis(0);
            context.pipeline().addFirst(tls);
        }
        Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        values.putAll(
                Map.of("Host", authority, "User-Agent", "kube-probe/1.34", "Accept", "*/*", "Connection", "close"));
        action.path("httpHeaders")
                .forEach(each -> values.put(
                        each.path("name").asText(), each.path("value").asText()));
        var headers =
                DefaultHttpHeadersFactory.headersFactory().withValidation(false).newHeaders();
        // The encoder writes one byte for each character.
        values.forEach((name, value) -> headers.add(name, new String(value.getBytes(UTF_8), ISO_8859_1)));
        String path = "/" + action.path("path").asText("").replaceFirst("^/", "");
        context.writeAndFlush(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, path, headers, false))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        response.append(bytes.toString(ISO_8859_1));
        if (response.length() < STATUS_LINE_LENGTH) {
            return;
        }
        boolean isHttp = response.substring(0, STATUS_LINE_LENGTH).matches("HTTP/1\\.[01] \\d{3}");
        if (isHttp) {
            status.complete(Integer.parseInt(response.substring(STATUS_LINE_LENGTH - 3, STATUS_LINE_LENGTH)));
        }
        // The rest of the response is read only so that the program sees no connection reset.
        if (!isHttp || response.length() >= STATUS_LINE_LENGTH + RESPONSE_BYTES_MAX) {
            OutboundConnections.close(context);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslCloseCompletionEvent) {
            OutboundConnections.close(context);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        // The message of this exception could quote the response.
        status.completeExceptionally(
                failure.getCause() instanceof NotSslRecordException
                        ? new SSLException("Unsupported or unrecognized SSL message")
                        : Objects.requireNonNullElse(failure.getCause(), failure));
        OutboundConnections.close(context);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        status.completeExceptionally(new IOException("the response is not HTTP"));
    }
}
