package io.althing.server.listener;

import io.althing.store.data.Limit;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Closes idle HTTP connections, but not those that wait for a response.
final class IdleTimeout extends ReadTimeoutHandler {
    @Limit(
            of = "time without a request on an HTTP connection",
            per = Limit.Per.CONNECTION,
            unit = Limit.Unit.SECONDS,
            beyond = "the connection is closed")
    private static final long IDLE_SECONDS_MAX = 120;

    private final BooleanSupplier isBusy;

    IdleTimeout(BooleanSupplier isBusy) {
        super(IDLE_SECONDS_MAX, TimeUnit.SECONDS);
        this.isBusy = isBusy;
    }

    @Override
    protected void readTimedOut(ChannelHandlerContext context) throws Exception {
        if (!isBusy.getAsBoolean()) {
            super.readTimedOut(context);
        }
    }
}
