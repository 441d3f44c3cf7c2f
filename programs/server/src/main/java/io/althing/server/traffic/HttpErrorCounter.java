package io.althing.server.traffic;

import io.althing.node.transport.Channels;
import io.althing.platform.gateway.WebGateway;
import io.grpc.Status;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Counts the error responses of an HTTP/1.1 connection. [ProtocolCounts] defines what counts as an
/// error.
public final class HttpErrorCounter extends ChannelOutboundHandlerAdapter {
    private static final byte TRAILERS = (byte) 0x80;
    private static final Pattern GRPC_STATUS = Pattern.compile("grpc-status: ?(\\d{1,2})");

    private final Supplier<@Nullable ProtocolCounts> protocol;

    /// Creates the counter for one connection.
    ///
    /// @param protocol supplies the counters of the protocol that serves the current request, or
    ///     null for the server's own pages
    public HttpErrorCounter(Supplier<@Nullable ProtocolCounts> protocol) {
        this.protocol = protocol;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response
                && (isError(response.status()) || isGrpcWebError(response))
                && protocol.get() instanceof ProtocolCounts counts) {
            counts.countError();
        }
        Channels.write(context, message, promise);
    }

    /// Returns whether the response is a failed gRPC-Web call that counts as an error. Such a
    /// response has HTTP status 200, and its body consists only of the trailers.
    private static boolean isGrpcWebError(HttpResponse response) {
        if (!(response instanceof FullHttpResponse full)
                || !full.content().isReadable()
                || full.content().getByte(full.content().readerIndex()) != TRAILERS
                || !WebGateway.CONTENT_TYPE.equals(full.headers().get(HttpHeaderNames.CONTENT_TYPE))) {
            return false;
        }
        Matcher status = GRPC_STATUS.matcher(full.content().toString(StandardCharsets.ISO_8859_1));
        return status.find()
                && ProtocolCounts.GRPC_ERRORS.contains(
                        Status.fromCodeValue(Integer.parseInt(status.group(1))).getCode());
    }

    private static boolean isError(HttpResponseStatus status) {
        return status.codeClass() == HttpStatusClass.SERVER_ERROR
                ? !status.equals(HttpResponseStatus.NOT_IMPLEMENTED)
                : status.equals(HttpResponseStatus.TOO_MANY_REQUESTS);
    }
}
