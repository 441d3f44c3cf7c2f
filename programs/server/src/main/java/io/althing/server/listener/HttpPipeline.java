package io.althing.server.listener;

import io.althing.server.limit.FlowControl;
import io.althing.server.limit.RequestDeadline;
import io.althing.server.limit.RequestSequence;
import io.althing.server.proxy.ForwardedRequests;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http.HttpServerCodec;
import java.util.List;

/// Creates the Netty handlers that every HTTP/1.1 connection has, on any port.
final class HttpPipeline {
    private HttpPipeline() {}

    /// Returns the handlers in the order in which they receive bytes.
    ///
    /// @param handler receives one complete request at a time, and must respond to it or close the
    ///     connection
    static List<ChannelHandler> handlers(
            Channel channel,
            HttpServerCodec codec,
            RequestAggregator aggregator,
            HttpRules httpRules,
            ChannelHandler handler) {
        var deadline = new RequestDeadline();
        var sequence = new RequestSequence(FlowControl.of(channel), deadline);
        return List.of(
                deadline,
                codec,
                new IdleTimeout(sequence::isBusy),
                aggregator,
                sequence,
                new ForwardedRequests(),
                new HttpAccessFilter(httpRules),
                handler);
    }
}
