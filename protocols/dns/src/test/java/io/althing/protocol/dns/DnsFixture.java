package io.althing.protocol.dns;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TestOptions;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.protocol.dns.answer.DnsDirectory;
import io.althing.protocol.dns.answer.DnsOptions;
import io.althing.protocol.dns.answer.DnsResponder;
import io.althing.protocol.dns.answer.Recursors;
import io.althing.protocol.dns.answer.SourceLimits;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The protocol on free ports.
final class DnsFixture implements AutoCloseable {
    final SoloMember member = new SoloMember();
    final Protocol protocol;
    private final ProtocolContext context = new ProtocolContext(member, TestOptions.DEFAULT);
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Channel tcp;
    private final Channel udp;

    /// Over the registry of a member.
    DnsFixture(Map<ProtocolSetting<?>, String> given) {
        var module = new DnsProtocolModule();
        this.protocol = module.start(context, new ProtocolSettings(module.settings(), given));
        this.tcp = listenTcp();
        this.udp = listenUdp();
    }

    DnsFixture(DnsDirectory directory) {
        var responder = new DnsResponder(directory, DnsOptions.of(List.of("consul"), "dc1", 0));
        this.protocol =
                new DnsProtocol(context, responder, Recursors.NONE, new SourceLimits(100, 0, System.nanoTime()));
        this.tcp = listenTcp();
        this.udp = listenUdp();
    }

    private Channel listenTcp() {
        var handlers = protocol.tcpEndpoints().getFirst().handlers();
        return new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        handlers.apply(new ClientConnection("127.0.0.1", "")).forEach(channel.pipeline()::addLast);
                    }
                })
                .bind("127.0.0.1", 0)
                .syncUninterruptibly()
                .channel();
    }

    private Channel listenUdp() {
        return new Bootstrap()
                .group(loops)
                .channel(NioDatagramChannel.class)
                .handler(protocol.udpEndpoints().getFirst().handlers().get())
                .bind("127.0.0.1", 0)
                .syncUninterruptibly()
                .channel();
    }

    InetSocketAddress tcp() {
        return (InetSocketAddress) tcp.localAddress();
    }

    InetSocketAddress udp() {
        return (InetSocketAddress) udp.localAddress();
    }

    @Override
    public void close() {
        tcp.close().syncUninterruptibly();
        udp.close().syncUninterruptibly();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        protocol.close();
        context.close();
        member.close();
    }
}
