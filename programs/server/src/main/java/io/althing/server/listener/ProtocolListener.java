package io.althing.server.listener;

import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.Protocol;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ScopeHandler;
import io.althing.platform.endpoint.UdpEndpoint;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.usage.ByteCounter;
import io.althing.platform.usage.ClientMeter;
import io.althing.server.address.OpenPorts;
import io.althing.server.limit.ConnectionLimits;
import io.althing.server.limit.FlowControl;
import io.althing.server.listener.RunningProtocols.RunningProtocol;
import io.althing.server.proxy.TrustedProxies;
import io.althing.server.tls.ClientTls;
import io.althing.server.traffic.ProtocolCounts;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Opens the protocols' own TCP, HTTP and UDP ports. They share the certificates and the connection
/// limits of the client port. No connection is accepted until [#serve] is called.
final class ProtocolListener {
    private static final long CLOSE_MILLIS_MAX = 500;

    private record TcpPort(
            ProtocolSetting<List<ListenUrl>> listen,
            BiFunction<Channel, ClientConnection, List<ChannelHandler>> handlers,
            boolean detectsTls,
            boolean needsTls) {}

    private final @Nullable ClientTls tls;
    private final OptionalTls optionalTls;
    private final boolean isCertificateLogin;
    private final ConnectionLimits connectionLimits;
    private final TrustedProxies proxies;
    private final HttpRules httpRules;
    private final OpenPorts openPorts;
    private final Map<String, List<Channel>> ports = new TreeMap<>();
    private final Map<String, ChannelGroup> connections = new TreeMap<>();

    /// Creates a listener that has no open ports yet.
    ///
    /// @param tls the TLS of the client port; null if no port is encrypted
    /// @param isCertificateLogin whether a client's certificate logs the client in as the user that
    ///     it names
    ProtocolListener(
            @Nullable ClientTls tls,
            OptionalTls optionalTls,
            boolean isCertificateLogin,
            ConnectionLimits connectionLimits,
            TrustedProxies proxies,
            HttpRules httpRules,
            OpenPorts openPorts) {
        this.openPorts = openPorts;
        this.tls = tls;
        this.optionalTls = optionalTls;
        this.isCertificateLogin = isCertificateLogin;
        this.connectionLimits = connectionLimits;
        this.proxies = proxies;
        this.httpRules = httpRules;
    }

    /// Binds all ports of a protocol, but does not accept connections yet.
    void open(RunningProtocol running, EventLoopGroup loops, RunningProtocols protocols) throws IOException {
        ProtocolCounts counts = protocols.traffic().of(running.name());
        List<Channel> opened = ports.computeIfAbsent(running.name(), any -> new ArrayList<>());
        MemoryPool workMemory = protocols.context().member().memory(HeapShare.WORK);
        for (TcpPort endpoint : tcpPorts(running.name(), running.protocol(), counts, workMemory)) {
            ChannelGroup accepted = connections.computeIfAbsent(
                    running.name(), any -> new DefaultChannelGroup(GlobalEventExecutor.INSTANCE));
            for (ListenUrl url : running.configured().settings().get(endpoint.listen())) {
                opened.add(listen(running, loops, url, endpoint, accepted, protocols));
                openPorts.add(
                        running.configured(),
                        running.protocol(),
                        endpoint.listen(),
                        url,
                        opened.getLast().localAddress());
            }
        }
        for (UdpEndpoint endpoint : running.protocol().udpEndpoints()) {
            for (ListenUrl url : running.configured().settings().get(endpoint.listen())) {
                opened.add(bound(
                        running,
                        counts,
                        url,
                        new Bootstrap()
                                .group(loops)
                                .channel(Epoll.isAvailable() ? EpollDatagramChannel.class : NioDatagramChannel.class)
                                .option(ChannelOption.AUTO_READ, false)
                                .handler(NettyChannels.initializer(channel -> channel.pipeline()
                                        .addLast(
                                                ScopeHandler.ofDatagrams(running.name() + " datagram"),
                                                counts.requestCounter(),
                                                endpoint.handlers().get())))
                                .bind(NettyChannels.resolve(url.address()))));
                openPorts.add(
                        running.configured(),
                        running.protocol(),
                        endpoint.listen(),
                        url,
                        opened.getLast().localAddress());
            }
        }
    }

    private List<TcpPort> tcpPorts(String name, Protocol protocol, ProtocolCounts counts, MemoryPool workMemory) {
        var tcp = protocol.tcpEndpoints().stream()
                .map(endpoint -> new TcpPort(
                        endpoint.listen(),
                        (channel, client) -> counted(
                                channel,
                                ScopeHandler.ofConnection(
                                        channel,
                                        name + " connection from " + client.address(),
                                        FlowControl.of(channel)::holdFromAnyThread),
                                client.meter(),
                                counts,
                                endpoint.handlers().apply(client)),
                        endpoint.detectsTls(),
                        false));
        var http = protocol.httpEndpoints().stream()
                .map(endpoint -> new TcpPort(
                        endpoint.listen(),
                        (channel, client) ->
                                HttpEndpointHandler.handlers(channel, endpoint, httpRules, client, counts, workMemory),
                        true,
                        endpoint.needsTls()));
        return Stream.concat(tcp, http).toList();
    }

    /// Returns the handlers of a TCP protocol with a scope and three counters added:
    ///
    /// - The decoder runs in the connection's scope, and each decoded message is a turn of its own.
    /// - The bytes that the decoder buffers until it has a message count towards the connection's
    ///   memory.
    /// - All bytes count towards the user's traffic. HTTP counts these per request instead, because
    ///   one connection can have several users.
    /// - Each decoded message counts as a request. If there is no decoder, each read does.
    private static List<ChannelHandler> counted(
            Channel channel,
            ScopeHandler scope,
            ClientMeter meter,
            ProtocolCounts counts,
            List<ChannelHandler> handlers) {
        var counted = new ArrayList<>(handlers);
        int decoded = 0;
        for (int i = handlers.size() - 2; i >= 0; i--) {
            if (handlers.get(i) instanceof ByteToMessageDecoder) {
                decoded = i + 1;
                counted.add(decoded, FlowControl.of(channel).messageCounter());
                break;
            }
        }
        counted.add(decoded, counts.requestCounter());
        if (decoded > 0) {
            counted.add(decoded, scope);
        }
        counted.addFirst(scope);
        counted.addFirst(new ByteCounter(meter));
        return counted;
    }

    private Channel listen(
            RunningProtocol running,
            EventLoopGroup loops,
            ListenUrl url,
            TcpPort endpoint,
            ChannelGroup accepted,
            RunningProtocols protocols)
            throws IOException {
        SocketAddress address = NettyChannels.resolve(url.address());
        ProtocolCounts counts = protocols.traffic().of(running.name());
        return bound(
                running,
                counts,
                url,
                new ServerBootstrap()
                        .group(loops)
                        .channel(NettyChannels.serverChannelType(address))
                        .option(ChannelOption.AUTO_READ, false)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childHandler(NettyChannels.initializer(channel -> {
                            if (!proxies.admit(channel, connectionLimits)) {
                                Channels.close(channel);
                                return;
                            }
                            accepted.add(channel);
                            ClientMeter meter = protocols.context().userMeters().connect();
                            protocols.traffic().connect(channel, meter).uses(counts);
                            begin(channel, url, endpoint, meter, running);
                        }))
                        .bind(address));
    }

    private void begin(Channel channel, ListenUrl url, TcpPort endpoint, ClientMeter meter, RunningProtocol running) {
        channel.closeFuture().addListener(_ -> meter.close());
        FlowControl.identify(channel, meter);
        Function<Boolean, ConnectionStart> starts = isEncrypted -> {
            var start = new ConnectionStart(
                    client -> {
                        client.activity().arrivesBy(running.name(), client.address());
                        return endpoint.handlers().apply(channel, client);
                    },
                    isEncrypted,
                    isCertificateLogin,
                    meter);
            if (isEncrypted) {
                channel.closeFuture().addListener(_ -> start.isStarted.complete(false));
                running.protocol().tlsHandshakeBegan(start.isStarted);
            }
            return start;
        };
        if (url.isEncrypted()) {
            channel.pipeline().addLast(Objects.requireNonNull(tls).handshakeHandler());
        } else if (endpoint.needsTls() || endpoint.detectsTls() && tls != null) {
            channel.pipeline()
                    .addLast(new TlsDetector(tls == null ? optionalTls::detector : tls::handshakeHandler, starts));
            return;
        }
        channel.pipeline().addLast(starts.apply(url.isEncrypted()));
    }

    private static Channel bound(RunningProtocol running, ProtocolCounts counts, ListenUrl url, ChannelFuture binding)
            throws IOException {
        binding.awaitUninterruptibly();
        if (!binding.isSuccess()) {
            throw new IOException(
                    "cannot listen for " + running.name() + " on " + url + ": "
                            + binding.cause().getMessage(),
                    binding.cause());
        }
        counts.listensOn(url, binding.channel().localAddress());
        return binding.channel();
    }

    /// Starts accepting connections and datagrams on all ports.
    void serve() {
        ports.values().forEach(opened -> opened.forEach(port -> port.config().setAutoRead(true)));
    }

    /// Returns the addresses on which a protocol listens, in the order of its endpoints. The list
    /// is empty if the protocol has no ports.
    List<InetSocketAddress> addresses(String protocol) {
        return ports.getOrDefault(protocol, List.of()).stream()
                .map(Channel::localAddress)
                .map(InetSocketAddress.class::cast)
                .toList();
    }

    /// Closes the listening sockets. Existing connections stay open.
    void closePorts() {
        ports.values().forEach(opened -> opened.forEach(port -> port.close().awaitUninterruptibly()));
    }

    /// Closes all connections, after the writes that were issued to them before.
    void closeConnections() {
        connections.values().forEach(open -> open.close().awaitUninterruptibly(CLOSE_MILLIS_MAX));
    }
}
