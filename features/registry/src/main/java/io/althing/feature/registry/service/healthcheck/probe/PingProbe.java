package io.althing.feature.registry.service.healthcheck.probe;

import io.althing.node.transport.Channels;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.codec.http2.Http2PingFrame;
import java.util.concurrent.CompletableFuture;

/// Sends an HTTP/2 ping. The check passes when the server acknowledges it.
final class PingProbe extends SimpleChannelInboundHandler<Http2PingFrame> {
    private final CompletableFuture<CheckResult> result;
    private final CheckResult success;

    PingProbe(ProbeTarget target, CompletableFuture<CheckResult> result) {
        this.result = result;
        this.success = CheckResult.passing("HTTP/2 ping " + target.authority() + ": Success");
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        Channels.logFailure(context.writeAndFlush(new DefaultHttp2PingFrame(0)));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Http2PingFrame ping) {
        if (ping.ack()) {
            result.complete(success);
        }
    }
}
