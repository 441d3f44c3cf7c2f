package io.althing.server.address;

import io.althing.node.environment.Peer;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.settings.ListenUrl;
import io.althing.server.config.EnabledProtocol;
import io.althing.server.config.ServerConfig;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/// An address that other machines can reach and on which the member listens without TLS, because
/// the operator has configured it with the scheme `http`, `tcp` or `udp`.
///
/// @param side what the address is for: `client`, `peer`, `metrics`, or the name of a protocol
public record PlaintextListener(String side, String url) {
    private static final System.Logger LOG = System.getLogger(PlaintextListener.class.getName());

    public static List<PlaintextListener> of(ServerConfig config) {
        List<PlaintextListener> all = new ArrayList<>();
        add(all, "client", config.urls().listenClient());
        add(all, "peer", config.urls().listenPeer());
        add(all, "metrics", config.clients().metricsUrls());
        for (EnabledProtocol protocol : config.protocols()) {
            for (ListenUrl url : protocol.listenUrls()) {
                if (!url.isEncrypted() && !isOfThisMachine(url.address())) {
                    all.add(new PlaintextListener(protocol.name(), url.toString()));
                }
            }
        }
        return all;
    }

    private static void add(List<PlaintextListener> all, String side, List<String> urls) {
        for (String url : urls) {
            Peer.Endpoint endpoint = Peer.Endpoint.of(url);
            if (!endpoint.isEncrypted() && !isOfThisMachine(endpoint.address())) {
                all.add(new PlaintextListener(side, url));
            }
        }
    }

    /// Returns whether the address is a loopback address or a Unix socket. Also returns true for a
    /// host name that cannot be resolved, because the member cannot listen on it.
    private static boolean isOfThisMachine(SocketAddress address) {
        try {
            return !(NettyChannels.resolve(address) instanceof InetSocketAddress tcp)
                    || tcp.getAddress().isLoopbackAddress();
        } catch (UnknownHostException _) {
            return true;
        }
    }

    /// Logs a warning that lists the unencrypted addresses, if there are any. It is called once, at
    /// startup.
    public static void warn(ServerConfig config) {
        List<String> urls =
                of(config).stream().map(PlaintextListener::url).distinct().toList();
        if (!urls.isEmpty()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=plaintext_listener urls={0} note=\"others on the network can read and change what is sent"
                            + " there; listen on https or tls (docs/operate/tls.md) or on loopback\"",
                    String.join(",", urls));
        }
    }
}
