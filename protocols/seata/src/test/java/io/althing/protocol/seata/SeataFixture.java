package io.althing.protocol.seata;

import io.althing.feature.transactions.TransactionsFeature;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The protocol over one member on a free port.
final class SeataFixture implements AutoCloseable {
    final SoloMember member = new SoloMember();
    final ProtocolContext context = new ProtocolContext(member, TestOptions.DEFAULT);

    /// The user of the connections that are opened from now on.
    volatile String certificateUser = "";

    private final RunningFeature transactions;
    private final Protocol protocol;
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Channel port;

    SeataFixture(Map<ProtocolSetting<?>, String> given) throws IOException {
        var feature = new TransactionsFeature();
        transactions = feature.start(context, new ProtocolSettings(feature.settings(), Map.of()));
        context.controllers().start(feature.name(), feature.controllers());
        var module = new SeataProtocolModule();
        protocol = module.start(context, new ProtocolSettings(module.settings(), given));
        var handlers = protocol.tcpEndpoints().getFirst().handlers();
        port = new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        var meter = context.userMeters().connect();
                        channel.closeFuture().addListener(_ -> meter.close());
                        handlers.apply(new ClientConnection("127.0.0.1", certificateUser, meter))
                                .forEach(channel.pipeline()::addLast);
                    }
                })
                .bind("127.0.0.1", 0)
                .syncUninterruptibly()
                .channel();
    }

    int port() {
        return ((InetSocketAddress) port.localAddress()).getPort();
    }

    @Override
    public void close() {
        port.close().syncUninterruptibly();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        protocol.close();
        transactions.close();
        context.close();
        member.close();
    }
}
