package io.althing.platform.endpoint;

import io.althing.platform.scope.WorkScope;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.util.function.LongConsumer;

/// A Netty handler that runs the following handlers in a [WorkScope], which measures the work for
/// each message and can cancel it. The server adds it to the pipelines of all [TcpEndpoint]s and
/// [UdpEndpoint]s.
@ChannelHandler.Sharable
public final class ScopeHandler extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<WorkScope> SCOPE = AttributeKey.valueOf("work-scope");

    private final WorkScope scope;

    private ScopeHandler(WorkScope scope) {
        this.scope = scope;
    }

    /// Opens the scope of a connection. Its client has left when the channel is closed.
    ///
    /// @param name describes the connection in the log
    /// @param memory receives each change of the memory that the scope holds, from any thread
    public static ScopeHandler ofConnection(Channel channel, String name, LongConsumer memory) {
        var scope = WorkScope.ofStream(name);
        channel.attr(SCOPE).set(scope);
        scope.chargeTo(memory);
        channel.closeFuture().addListener(_ -> scope.clientLeft());
        return new ScopeHandler(scope);
    }

    /// Returns the handler for a UDP port, whose messages come from unrelated clients.
    public static ScopeHandler ofDatagrams(String name) {
        return new ScopeHandler(WorkScope.ofTasks(name));
    }

    /// Returns the scope of a connection, for work that continues in a later task. A channel that
    /// the server has not opened gets a new scope.
    public static WorkScope scopeOf(Channel channel) {
        return channel.attr(SCOPE).get() instanceof WorkScope scope
                ? scope
                : ofConnection(channel, "connection", _ -> {}).scope;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try (var _ = scope.begin()) {
            context.fireChannelRead(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        try (var _ = scope.begin()) {
            context.fireChannelReadComplete();
        }
    }
}
