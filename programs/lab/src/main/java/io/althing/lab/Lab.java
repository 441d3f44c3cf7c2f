package io.althing.lab;

import io.althing.store.data.Limit;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshakeException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The simulated clusters of the console's pages at this member, one per connection.
public final class Lab {
    @Limit(of = "simulated clusters of the console's Lab", beyond = "refused for now")
    static final int CLUSTERS_MAX = 16;

    /// A script with the maximum number of moves, and a token, need half of it.
    static final int MESSAGE_BYTES_MAX = 64 << 10;

    /// Limits the processor time that simulations take from the member.
    private static final int AT_ONCE = 1;

    /// Decides who may use the lab.
    public interface AccessCheck {
        /// Blocks until the decision is known.
        ///
        /// @param token in the format of the header; empty without one
        /// @return null if access is allowed
        @Nullable
        Denial ask(String token) throws InterruptedException;
    }

    /// @param httpStatus the status that the gateway would return
    public record Denial(int httpStatus, String message) {}

    private final AccessCheck accessCheck;
    private final Semaphore running = new Semaphore(AT_ONCE, true);
    private final Semaphore clusters = new Semaphore(CLUSTERS_MAX);

    public Lab(AccessCheck accessCheck) {
        this.accessCheck = accessCheck;
    }

    AccessCheck accessCheck() {
        return accessCheck;
    }

    /// Reserves one simulated cluster, and returns false if all are in use.
    boolean tryAcquire() {
        return clusters.tryAcquire();
    }

    void release() {
        clusters.release();
    }

    /// Waits for its turn, and then runs the simulation.
    <T> T inTurn(Supplier<T> simulation) throws InterruptedException {
        running.acquire();
        try {
            return simulation.get();
        } finally {
            running.release();
        }
    }

    /// Whether a request asks to switch the connection to WebSocket.
    public static boolean isUpgrade(FullHttpRequest request) {
        HttpHeaders headers = request.headers();
        return headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
                && headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true);
    }

    /// Switches the connection of a request to WebSocket, with its own simulated cluster. The
    /// client is not authenticated yet: its first message contains the token.
    ///
    /// @param context the handler of requests, which must leave the pipeline afterwards
    /// @return false if the request is invalid
    public boolean connect(ChannelHandlerContext context, FullHttpRequest request) {
        if (!isUpgrade(request)
                || !WebSocketHandshake.VERSION.equals(request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_VERSION))) {
            return false;
        }
        try {
            new WebSocketHandshake().accept(context, request);
        } catch (WebSocketServerHandshakeException e) {
            return false;
        }
        ChannelPipeline pipeline = context.pipeline();
        LabSocket socket = new LabSocket(this);
        pipeline.addAfter(context.name(), null, socket);
        pipeline.addAfter(context.name(), null, new WebSocketFrameAggregator(MESSAGE_BYTES_MAX));
        return true;
    }
}
