package io.althing.platform.endpoint;

import io.althing.platform.activity.RequestActivity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AttributeMap;
import java.nio.charset.StandardCharsets;

/// One HTTP/1.1 request, and the means to respond to it. The handler must respond to every
/// exchange, because the next request on the connection waits until then.
public interface HttpExchange {
    /// Returns the request. Its buffer is released when the handler returns, so copy or retain what
    /// you need later.
    FullHttpRequest request();

    ClientConnection client();

    /// Returns the object with which the handler reports the names of this request. The server
    /// reports the duration and the status.
    default RequestActivity activity() {
        return RequestActivity.NONE;
    }

    /// Returns how the client has reached this member.
    default ClientRoute route() {
        return ClientRoute.ANY;
    }

    /// Returns the attributes that all requests on this connection share. They are thread-safe.
    default AttributeMap connectionAttributes() {
        throw new UnsupportedOperationException("this exchange has no connection");
    }

    /// Sends the response. May be called from any thread. The server sets the headers
    /// `Content-Length` and `Connection`. The call is ignored if a response was already sent, or if
    /// the client has disconnected.
    void respond(FullHttpResponse response);

    /// Starts a streamed response, whose body is sent in parts. Call this instead of [#respond],
    /// from any thread.
    ///
    /// @param mayUpgrade whether to switch to a WebSocket if the client has requested one
    default HttpStream stream(HttpResponse head, boolean mayUpgrade) {
        throw new UnsupportedOperationException("this exchange has no connection");
    }

    /// Switches to a WebSocket with binary messages in both directions. Call this instead of
    /// [#respond], from any thread, and only if the client has requested a WebSocket.
    ///
    /// @param subprotocol one of the subprotocols that the client has offered
    default HttpStream webSocket(String subprotocol) {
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

    /// Creates a response without sending it.
    ///
    /// @param contentType the value of the header `Content-Type`; empty to leave it out
    static FullHttpResponse response(int status, String contentType, ByteBuf body) {
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), body);
        if (!contentType.isEmpty()) {
            response.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
        }
        return response;
    }

    /// Registers a task that runs on the event loop if the client disconnects before the response.
    /// Call this before the handler returns.
    void onDisconnect(Runnable task);
}
