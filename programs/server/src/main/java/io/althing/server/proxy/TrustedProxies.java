package io.althing.server.proxy;

import io.althing.node.transport.NettyChannels;
import io.althing.platform.TargetNetworks;
import io.althing.server.limit.ConnectionLimits;
import io.althing.server.limit.FlowControl;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The value of `--trusted-proxy`: the proxies whose statements about their clients are believed.
///
/// @param proxyProtocol the proxies that begin a connection with a header of the PROXY protocol
/// @param forwarded the proxies that add forwarded headers to each HTTP request or gRPC call
public record TrustedProxies(TargetNetworks proxyProtocol, TargetNetworks forwarded) {
    public static final TrustedProxies NONE = new TrustedProxies(TargetNetworks.NONE, TargetNetworks.NONE);

    static final String PROXY_PROTOCOL = "proxy-protocol";
    static final String FORWARDED = "forwarded";

    private static final AttributeKey<Forwarder> FORWARDER = AttributeKey.valueOf(TrustedProxies.class, "forwarder");

    /// The other end of a connection, if it is trusted to send forwarded headers.
    ///
    /// @param address its own address, which a TCP balancer may have passed on
    /// @param proxies the networks of all such proxies, which may form a chain
    record Forwarder(InetSocketAddress address, TargetNetworks proxies, ConnectionLimits limits) {}

    /// Parses entries of the form `NETWORK=KIND`.
    ///
    /// @throws IllegalArgumentException if an entry is not valid. The caller puts the name of the
    ///     setting in front of the message
    public static TrustedProxies parse(List<String> entries) {
        List<TargetNetworks.Network> proxyProtocol = new ArrayList<>();
        List<TargetNetworks.Network> forwarded = new ArrayList<>();
        for (String entry : entries) {
            String[] parts = entry.split("=", -1);
            if (parts.length != 2
                    || parts[0].isBlank()
                    || !List.of(PROXY_PROTOCOL, FORWARDED).contains(parts[1])) {
                throw new IllegalArgumentException("has \"" + entry + "\" where NETWORK=" + PROXY_PROTOCOL
                        + " or NETWORK=" + FORWARDED + " is expected, such as 10.0.0.7=" + FORWARDED);
            }
            TargetNetworks.Network network =
                    TargetNetworks.parse(parts[0]).networks().getFirst();
            if (network.bits() == 0) {
                throw new IllegalArgumentException("has \"" + entry + "\", which would let every client forge its"
                        + " address: name only the addresses of the proxies");
            }
            (parts[1].equals(FORWARDED) ? forwarded : proxyProtocol).add(network);
        }
        return new TrustedProxies(new TargetNetworks(proxyProtocol), new TargetNetworks(forwarded));
    }

    /// Admits a new connection to a port for clients, as [ConnectionLimits#admit] does. If the
    /// connection may begin with the PROXY protocol, the handlers that the caller adds become active
    /// only when its client is known.
    ///
    /// @return false if the connection is rejected; the caller must then close it
    public boolean admit(Channel channel, ConnectionLimits limits) {
        InetAddress sender =
                NettyChannels.clientAddress(channel) instanceof InetSocketAddress tcp ? tcp.getAddress() : null;
        boolean isBalancer = sender != null && proxyProtocol.contains(sender);
        boolean isProxy = isBalancer || (sender != null && forwarded.contains(sender));
        if (!(isProxy ? limits.admitProxy(channel) : limits.admit(channel))) {
            return false;
        }
        String first = channel.pipeline().context(FlowControl.class).name();
        if (isBalancer) {
            channel.pipeline().addAfter(first, null, new ProxyHeader.Reader(() -> identify(channel, limits)));
            return true;
        }
        channel.pipeline().addAfter(first, null, new ProxyHeader.Refusal());
        return !isProxy || identify(channel, limits);
    }

    /// Continues with a connection of a proxy once its other end is known. That is either an HTTP
    /// proxy, or a client whose limit of connections applies.
    private boolean identify(Channel channel, ConnectionLimits limits) {
        InetSocketAddress sender = NettyChannels.remoteAddress(channel);
        if (sender != null && forwarded.contains(sender.getAddress())) {
            channel.attr(FORWARDER).set(new Forwarder(sender, forwarded, limits));
            return true;
        }
        return sender != null && limits.assign(channel, sender.getAddress());
    }

    /// Returns the HTTP proxy at the other end of a connection, or null if that end is not trusted.
    static @Nullable Forwarder forwarderOf(Channel channel) {
        return channel.attr(FORWARDER).get();
    }
}
