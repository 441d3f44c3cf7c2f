package io.althing.protocol.redis;

import io.althing.node.transport.NettyChannels;
import io.althing.platform.Protocol;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.TcpEndpoint;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.redis.connection.RedisConnection;
import io.althing.protocol.redis.connection.RedisEnvironment;
import io.althing.protocol.redis.wire.RespDecoder;
import io.netty.channel.ChannelHandler;
import java.util.List;
import java.util.Map;

/// The running Redis protocol of one member. It sets up the handlers of client connections.
record RedisProtocol(RedisEnvironment environment) implements Protocol {
    @Override
    public boolean isParallel() {
        return true;
    }

    @Override
    public List<TcpEndpoint> tcpEndpoints() {
        return List.of(new TcpEndpoint(RedisProtocolModule.LISTEN_URLS, this::handlers, true));
    }

    private List<ChannelHandler> handlers(ClientConnection client) {
        return List.of(
                new RespDecoder(environment.requestBytesMax()),
                NettyChannels.initializer(
                        channel -> channel.pipeline().addLast(new RedisConnection(environment, client, channel))));
    }

    @Override
    public Map<String, RouteAccess> requestAccess() {
        return RedisEnvironment.requestAccess();
    }

    @Override
    public long errorsInResponses() {
        return environment.unavailableCount();
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        environment.writeMetrics(out);
    }

    @Override
    public void drain() {
        environment.drain();
    }

    @Override
    public void close() {
        environment.close();
    }
}
