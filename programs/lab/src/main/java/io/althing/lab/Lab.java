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

/// The entry point of the console's Lab at one member. It accepts WebSocket connections from
/// browser pages, and limits how many simulations exist and run at a time. Thread-safe.
public final class Lab {
    @Limit(
            of = "simulated clusters of the console's Lab",
            per = Limit.Per.CLUSTER,
            beyond = "refused for now",
            unshared = "the Lab is only for learning, and no application depends on it")
    static final int CLUSTERS_MAX = 16;

    /// The maximum size of a request. A script with the maximum number of user actions and a login
    /// token needs about half of this.
    static final int MESSAGE_BYTES_MAX = 64 << 10;

    /// The number of simulations that may run at the same time. It limits the processor time that
    /// the Lab takes from the member.
    private static final int AT_ONCE = 1;

    /// Decides who may use the lab.
    public interface AccessCheck {
        /// Checks whether the user with this token may use the lab. Blocks until the decision is
        /// known.
        ///
        /// @param token the user's token, in the format of the HTTP header; empty if the user has
        ///     none
        /// @return the reason for a refusal, or null if access is allowed
        @Nullable
        Denial ask(String token) throws InterruptedException;
    }

    /// The reason why a user may not use the lab.
    ///
    /// @param httpStatus the status that the JSON gateway would return for the same refusal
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

    /// Reserves a slot for one simulated cluster. Returns false if all slots are in use.
    boolean tryAcquire() {
        return clusters.tryAcquire();
    }

    void release() {
        clusters.release();
    }

    /// Waits until no other simulation is running, and then runs `simulation` on the calling
    /// thread.
    <T> T inTurn(Supplier<T> simulation) throws InterruptedException {
        running.acquire();
        try {
            return simulation.get();
        } finally {
            running.release();
        }
    }

    /// Returns whether a request asks to switch the connection to WebSocket.
    public static boolean isUpgrade(FullHttpRequest request) {
        HttpHeaders headers = request.headers();
        return headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
                && headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true);
    }

    /// Switches the connection of a request to WebSocket, and starts a lab session on it. The
    /// client is not authenticated yet: its first message contains the token.
    ///
    /// @param context the context of the HTTP request handler, which the caller must remove from
    ///     the pipeline afterwards
    /// @return false if the request is not a valid WebSocket handshake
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
