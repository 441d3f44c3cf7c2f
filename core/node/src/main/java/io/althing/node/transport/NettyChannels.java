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

    /// Returns the remote address; for a Unix socket the loopback address. Null if the channel is
    /// closed.
    public static @Nullable InetSocketAddress remoteAddress(Channel channel) {
        SocketAddress remote = channel.remoteAddress();
        return remote == null || remote instanceof InetSocketAddress
                ? (InetSocketAddress) remote
                : new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }
}
