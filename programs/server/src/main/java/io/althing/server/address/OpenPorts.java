package io.althing.server.address;

import io.althing.node.transport.NettyPeerNetwork;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.address.Addresses;
import io.althing.platform.address.ContainerNetwork;
import io.althing.platform.address.MachineNetwork;
import io.althing.platform.address.MemberPorts;
import io.althing.platform.address.MemberPorts.Kind;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolPort;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.server.config.AddressOptions;
import io.althing.server.config.EnabledProtocol;
import io.althing.server.config.ServerConfig;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// Collects the sockets that the listeners open for clients, and hands them to [Addresses] and to
/// the other members.
public final class OpenPorts {
    private static final System.Logger LOG = System.getLogger(OpenPorts.class.getName());

    private final ServerConfig config;
    private final BooleanSupplier isAuthOn;
    private final List<MemberPorts.Port> ports = new CopyOnWriteArrayList<>();

    public OpenPorts(ServerConfig config, BooleanSupplier isAuthOn) {
        this.config = config;
        this.isAuthOn = isAuthOn;
    }

    public void addClientPort(SocketAddress bound, boolean isEncrypted) {
        add(MemberPorts.CLIENT_PORT, Kind.TCP, bound, isEncrypted, "");
    }

    /// Adds a socket of a protocol.
    ///
    /// @param setting the setting that has opened the socket
    public void add(
            EnabledProtocol protocol,
            Protocol running,
            ProtocolSetting<List<ListenUrl>> setting,
            ListenUrl url,
            SocketAddress bound) {
        ProtocolPort declared = protocol.module().ports().stream()
                .filter(port -> port.setting().equals(setting))
                .findFirst()
                .orElseGet(() -> ProtocolPort.of(setting));
        boolean isHttp = running.httpEndpoints().stream()
                .anyMatch(endpoint -> endpoint.listen().equals(setting));
        add(
                declared.label(protocol.name()),
                url.transport() == ListenUrl.Transport.UDP ? Kind.UDP : isHttp ? Kind.HTTP : Kind.TCP,
                bound,
                url.isEncrypted(),
                declared.ownAddress() == null ? "" : protocol.settings().get(declared.ownAddress()));
    }

    private void add(String name, Kind kind, SocketAddress bound, boolean isEncrypted, String fixed) {
        if (bound instanceof InetSocketAddress socket) {
            ports.add(new MemberPorts.Port(
                    name, kind, ServerAddress.of(socket).host(), socket.getPort(), isEncrypted, fixed));
        }
    }

    /// Makes the ports known. Call this once, when all of them are open.
    ///
    /// @return the ports that this member must report to the others
    public MemberPorts advertise(ProtocolContext context, NettyPeerNetwork network, PeerPorts.Source peers) {
        AddressOptions shared = config.urls().shared();
        boolean needsHost = !shared.givenClientUrls().isEmpty()
                || ports.stream().anyMatch(port -> ServerAddress.isWildcard(port.host()));
        var own = new MemberPorts(
                needsHost
                        ? shared.host(
                                config.urls().listenClient(), config.urls().advertisePeer())
                        : "",
                Addresses.hostsOf(shared.givenClientUrls()).findAny().isPresent(),
                ports,
                shared.advertise(),
                shared.publishedAt());
        Addresses.of(context)
                .setOwn(own, shared.publishedAt().isEmpty() ? ContainerNetwork.NONE : MachineNetwork.ofContainer());
        PeerPorts.start(context, network, peers);
        return own;
    }

    /// Logs a warning if other machines can use this member without a login. Call this once the
    /// member has caught up, because only then it knows whether authentication is on.
    public void warnIfUnprotected() {
        // A port that demands a client certificate authenticates its clients by itself.
        boolean needsCertificate =
                config.tls().clients() != null && config.tls().clients().trust() != null;
        String open = ports.stream()
                .filter(port -> !ServerAddress.isLoopback(port.host()) && !(port.isEncrypted() && needsCertificate))
                .map(port -> port.name() + ":" + port.number())
                .distinct()
                .collect(Collectors.joining(","));
        if (!open.isEmpty() && !isAuthOn.getAsBoolean()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=no_authentication ports={0} note=\"authentication is off, so anyone who can reach these"
                            + " ports can read, change and delete all data; turn it on with `ctl auth enable`"
                            + " (docs/operate/addresses.md), or listen on loopback\"",
                    open);
        }
    }
}
