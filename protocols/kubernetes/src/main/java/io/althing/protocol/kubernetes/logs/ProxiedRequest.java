package io.althing.protocol.kubernetes.logs;

import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.platform.OutboundConnections;
import io.althing.platform.endpoint.HttpStream;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.store.data.Limit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Sends a client's request to a pod, and streams the response back. Its methods block.
final class ProxiedRequest {
    /// Only these headers reach the pod, so the pod never sees the credentials of the client.
    private static final Pattern REQUEST_HEADERS =
            Pattern.compile("(?i)accept.*|content-(type|encoding)|range|if-.*|user-agent");

    private static final Pattern RESPONSE_HEADERS =
            Pattern.compile("(?i)content-(encoding|disposition|range)|etag|last-modified|allow");

    @Limit(
            of = "wait for a pod's response to a request through the subresource `proxy`",
            per = Limit.Per.REQUEST,
            beyond = "status 503")
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(1);

    private static final int CHECK_MILLIS = 1_000;
    private static final int BUFFER_BYTES = 16 << 10;

    private final KubernetesCall call;
    private final String prefix;
    private final Runnable accessCheck;
    private @Nullable HttpStream stream;

    /// @param prefix the path at which the client reaches the root of the pod's server
    /// @param accessCheck throws if the user has lost the permission
    ProxiedRequest(KubernetesCall call, String prefix, Runnable accessCheck) {
        this.call = call;
        this.prefix = prefix;
        this.accessCheck = accessCheck;
    }

    /// @param plain a connection to the pod; the caller must close it
    void send(Socket plain, boolean hasTls, String host, String uri) throws IOException {
        Socket socket = hasTls ? withTls(plain) : plain;
        var request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.valueOf(call.method()), uri, Unpooled.wrappedBuffer(call.body()));
        call.headers().forEach(each -> {
            if (REQUEST_HEADERS.matcher(each.getKey()).matches()) {
                request.headers().add(each.getKey(), each.getValue());
            }
        });
        request.headers()
                .set("Host", host)
                .set("Connection", "close")
                .set("X-Forwarded-Uri", call.path())
                .setInt("Content-Length", call.body().length);
        // A write has no timeout, so a pod that does not read is cut off.
        var written = new CompletableFuture<Boolean>()
                .completeOnTimeout(false, RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        var codec = new EmbeddedChannel(OutboundConnections.httpCodec());
        try {
            var _ = written.thenAccept(isWritten -> closeUnless(isWritten, plain));
            codec.writeOutbound(request);
            while (codec.readOutbound() instanceof ByteBuf part) {
                byte[] bytes = ByteBufUtil.getBytes(part);
                part.release();
                socket.getOutputStream().write(bytes);
            }
            written.complete(true);
            relayResponse(socket, codec);
        } finally {
            written.complete(true);
            codec.finishAndReleaseAll();
        }
    }

    private static void closeUnless(boolean isWritten, Socket socket) {
        try {
            if (!isWritten) {
                socket.close();
            }
        } catch (IOException _) {
            // The blocked write fails in either case.
        }
    }

    /// As in Kubernetes, the certificate is not verified, because it rarely names the address of a pod.
    private static Socket withTls(Socket plain) throws IOException {
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            return tls.getSocketFactory().createSocket(plain, null, plain.getPort(), true);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private void relayResponse(Socket socket, EmbeddedChannel codec) throws IOException {
        socket.setSoTimeout(CHECK_MILLIS);
        long endNanos = System.nanoTime() + RESPONSE_TIMEOUT.toNanos();
        while (stream == null || !stream.closed().isDone()) {
            byte[] buffer = new byte[BUFFER_BYTES];
            int count = read(socket, buffer);
            accessCheck.run();
            if (count < 0) {
                codec.finish();
            } else if (count > 0) {
                codec.writeInbound(Unpooled.wrappedBuffer(buffer, 0, count));
            }
            while (codec.readInbound() instanceof HttpObject part) {
                try {
                    if (relay(part)) {
                        return;
                    }
                } finally {
                    ReferenceCountUtil.release(part);
                }
            }
            if (count < 0 || (stream == null && System.nanoTime() - endNanos > 0)) {
                throw new IOException("the pod has not sent a complete response");
            }
        }
    }

    private static int read(Socket socket, byte[] buffer) throws IOException {
        try {
            return socket.getInputStream().read(buffer);
        } catch (SocketTimeoutException _) {
            return 0;
        }
    }

    /// Passes on a part of the response, and returns whether the response is complete.
    private boolean relay(HttpObject part) throws IOException {
        if (part.decoderResult().isFailure()) {
            throw new IOException("the response of the pod is not HTTP");
        } else if (part instanceof HttpResponse head && head.status().code() >= 200) {
            copyHeaders(head);
            int status = head.status().code();
            String type = head.headers().get("Content-Type", "application/octet-stream");
            if (status == 204 || status == 304) {
                call.respond(status, type);
                return true;
            }
            stream = call.relay(status, type);
        } else if (part instanceof HttpContent content && stream != null) {
            if (content.content().isReadable()) {
                stream.send(List.of(ByteBufUtil.getBytes(content.content()))).join();
            }
            return part instanceof LastHttpContent;
        }
        return false;
    }

    /// Returns the client's address for a redirect of the pod. Clients follow a redirect with their
    /// credentials, so it must not lead to another server, or to another part of the API.
    private String redirectTo(String location) {
        try {
            String target = URI.create(call.path())
                    .resolve(location.matches("/(?!/).*") ? prefix + location : location)
                    .normalize()
                    .toString();
            if (target.startsWith(prefix + "/")
                    && !target.replaceFirst("\\?.*", "")
                            .toLowerCase(Locale.ROOT)
                            .contains("%2e")) {
                return target;
            }
        } catch (IllegalArgumentException _) {
            // An address that cannot be parsed cannot be checked either.
        }
        throw new ApiStatusException(
                502, "BadGateway", "the pod redirects to another server: use `kubectl port-forward`");
    }

    private void copyHeaders(HttpResponse head) {
        head.headers().forEach(each -> {
            if (RESPONSE_HEADERS.matcher(each.getKey()).matches()) {
                call.setResponseHeader(each.getKey(), each.getValue());
            }
        });
        if (head.headers().get("Location") instanceof String location) {
            call.setResponseHeader("Location", redirectTo(location));
        }
        // In a browser, the pod's page must not act with the rights that the API gives to its own origin.
        call.setResponseHeader("Content-Security-Policy", "sandbox allow-scripts");
    }
}
