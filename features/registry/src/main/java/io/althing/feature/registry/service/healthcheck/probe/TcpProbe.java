package io.althing.feature.registry.service.healthcheck.probe;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.CompletableFuture;

/// Passes the check as soon as the connection is open or, with TLS, as soon as the handshake has
/// succeeded.
final class TcpProbe extends ChannelInboundHandlerAdapter {
    private final CompletableFuture<CheckResult> result;
    private final boolean isEncrypted;
    private final CheckResult success;

    TcpProbe(ProbeTarget target, boolean isEncrypted, CompletableFuture<CheckResult> result) {
        this.result = result;
        this.isEncrypted = isEncrypted;
        this.success = CheckResult.passing("TCP connect " + target.authority() + ": Success");
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!isEncrypted) {
            result.complete(success);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            result.complete(success);
        }
    }
}
