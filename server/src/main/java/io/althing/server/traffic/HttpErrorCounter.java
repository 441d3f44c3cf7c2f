package io.althing.server.traffic;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts the responses of an HTTP/1.1 connection that are errors in the sense of [ProtocolCounts].
public final class HttpErrorCounter extends ChannelOutboundHandlerAdapter {
    private final Supplier<@Nullable ProtocolCounts> protocol;

    /// @param protocol returns that of the current request; null for the server's own pages
    public HttpErrorCounter(Supplier<@Nullable ProtocolCounts> protocol) {
        this.protocol = protocol;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response
                && isError(response.status())
                && protocol.get() instanceof ProtocolCounts counts) {
            counts.countError();
        }
        context.write(message, promise);
    }

    private static boolean isError(HttpResponseStatus status) {
        return status.codeClass() == HttpStatusClass.SERVER_ERROR
                ? !status.equals(HttpResponseStatus.NOT_IMPLEMENTED)
                : status.equals(HttpResponseStatus.TOO_MANY_REQUESTS);
    }
}
