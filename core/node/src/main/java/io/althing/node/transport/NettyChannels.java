package io.althing.node.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Selects Netty's channel classes for TCP and Unix sockets. It prefers the epoll versions if the
/// system supports them.
public final class NettyChannels {
    private static final AttributeKey<InetSocketAddress> CLIENT = AttributeKey.valueOf(NettyChannels.class, "client");
    private static final AttributeKey<InetSocketAddress> DIALLED = AttributeKey.valueOf(NettyChannels.class, "dialled");

    private NettyChannels() {}

    /// Returns the I/O handler that an event loop needs for the channel types that this class
    /// selects.
    public static IoHandlerFactory ioHandlerFactory() {
        return Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    }

    public static Class<? extends ServerChannel> serverChannelType(SocketAddress address) {
        if (address instanceof InetSocketAddress) {
            return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
        }
        return Epoll.isAvailable() ? EpollServerDomainSocketChannel.class : NioServerDomainSocketChannel.class;
    }

    static Class<? extends Channel> clientChannelType(SocketAddress address) {
        if (address instanceof InetSocketAddress) {
            return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
        }
        return Epoll.isAvailable() ? EpollDomainSocketChannel.class : NioDomainSocketChannel.class;
    }

    /// Returns a handler that passes each new channel to `setUp`, and then removes itself.
    public static ChannelInitializer<Channel> initializer(Consumer<Channel> setUp) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                setUp.accept(channel);
            }
        };
    }

    /// Converts the address of a [io.althing.node.environment.Peer.Endpoint] into one that Netty
    /// can listen on or connect to. This resolves host names, which may take seconds.
    public static SocketAddress resolve(SocketAddress address) throws UnknownHostException {
        return switch (address) {
            case InetSocketAddress tcp ->
                new InetSocketAddress(InetAddress.getByName(tcp.getHostString()), tcp.getPort());
            case UnixDomainSocketAddress file
            when Epoll.isAvailable() -> new DomainSocketAddress(file.getPath().toString());
            default -> address;
        };
    }

    /// Records the client for which a trusted proxy uses a connection.
    public static void setClient(Channel channel, InetSocketAddress client) {
        channel.attr(CLIENT).set(client);
    }

    /// Records the address of a trusted balancer that the client of a connection has dialled.
    public static void setDialled(Channel channel, InetSocketAddress balancer) {
        channel.attr(DIALLED).set(balancer);
    }

    /// Returns whether a trusted balancer has passed on the addresses of the client's connection.
    public static boolean isProxied(Channel channel) {
        return channel.hasAttr(DIALLED);
    }

    /// Returns the client's end of a connection, also behind a trusted proxy. Use this in place of
    /// `Channel.remoteAddress`.
    public static SocketAddress clientAddress(Channel channel) {
        return channel.hasAttr(CLIENT) && channel.attr(CLIENT).get() instanceof InetSocketAddress client
                ? client
                : channel.remoteAddress();
    }

    /// Returns the other end of the client's connection, which behind a trusted balancer is the
    /// balancer's address. Use this in place of `Channel.localAddress`.
    public static SocketAddress localAddress(Channel channel) {
        return isProxied(channel) ? channel.attr(DIALLED).get() : channel.localAddress();
    }

    /// Works like [#clientAddress], but returns the loopback address for a Unix socket. Null if the
    /// channel is closed.
    public static @Nullable InetSocketAddress remoteAddress(Channel channel) {
        SocketAddress remote = clientAddress(channel);
        return remote == null || remote instanceof InetSocketAddress
                ? (InetSocketAddress) remote
                : new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }
}
