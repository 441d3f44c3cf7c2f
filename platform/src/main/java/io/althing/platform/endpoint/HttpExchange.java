package io.althing.platform.endpoint;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;

/// One request of HTTP/1.1 and its response. Every exchange needs a response: the next request of
/// the connection waits for it.
public interface HttpExchange {
    /// The request, valid until the handler of the route returns.
    FullHttpRequest request();

    ClientConnection client();

    /// Sends the response, from any thread. The server sets the headers for length and connection.
    /// Responses after the first are ignored, and so is one for a client that has disconnected.
    void respond(FullHttpResponse response);

    /// Begins a response whose body follows in parts, instead of [#respond]. Any thread.
    ///
    /// @param mayUpgrade whether a client that asks for a WebSocket gets one
    default HttpStream stream(HttpResponse head, boolean mayUpgrade) {
        throw new UnsupportedOperationException("this exchange has no connection");
    }

    /// Sends plain text, as [#respond(FullHttpResponse)] does.
    default void respond(int status, String text) {
        respond(response(status, "text/plain; charset=utf-8", Unpooled.copiedBuffer(text, StandardCharsets.UTF_8)));
    }

    /// Sends JSON, as [#respond(FullHttpResponse)] does.
    default void respondJson(int status, String json) {
        respond(response(status, "application/json", Unpooled.copiedBuffer(json, StandardCharsets.UTF_8)));
    }

    /// @param contentType empty for none
    static FullHttpResponse response(int status, String contentType, ByteBuf body) {
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), body);
        if (!contentType.isEmpty()) {
            response.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
        }
        return response;
    }

    /// Runs a task on the event loop if the client disconnects before the response. To be called
    /// within the handler of the route.
    void onDisconnect(Runnable task);
}
