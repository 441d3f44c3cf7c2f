package io.althing.server.listener;

import io.althing.node.Member;
import io.althing.node.environment.Peer;
import io.althing.node.maintenance.DiskSpaceMonitor;
import io.althing.node.transport.NettyChannels;
import io.althing.node.transport.NettyPeerNetwork;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.view.ClusterViews;
import io.althing.platform.address.Addresses;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.GrpcEndpoint;
import io.althing.platform.endpoint.OwnPorts;
import io.althing.platform.gateway.JsonGateway;
import io.althing.platform.metrics.CertificateMetrics;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.platform.settings.ListenUrl;
import io.althing.protocol.etcd.EtcdOptions;
import io.althing.server.address.OpenPorts;
import io.althing.server.address.PlaintextListener;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.StandbyOptions;
import io.althing.server.console.ClusterOverview;
import io.althing.server.console.ConsoleHandler;
import io.althing.server.limit.ClientLoops;
import io.althing.server.limit.ConnectionLimits;
import io.althing.server.limit.ConnectionMemory;
import io.althing.server.limit.InboundBudget;
import io.althing.server.telemetry.AlthingMetrics;
import io.althing.server.telemetry.BackupMetrics;
import io.althing.server.telemetry.EtcdMetrics;
import io.althing.server.telemetry.GrpcMetrics;
import io.althing.server.telemetry.MetricsAccess;
import io.althing.server.telemetry.MetricsPage;
import io.althing.server.telemetry.ProcessMetrics;
import io.althing.server.telemetry.SpaceMetrics;
import io.althing.server.telemetry.StandbyMetrics;
import io.althing.server.telemetry.Tracing;
import io.althing.server.tls.ClientTls;
import io.althing.store.memory.HeapShare;
import io.grpc.Server;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Opens and owns all ports except the peer port: the client port, the metrics ports, and the ports
/// of individual protocols. On the client port, the first bytes of a connection decide between gRPC
/// and HTTP/1.1.
public final class ClientListener implements AutoCloseable {
    private static final int SCRAPES_WAITING_MAX = 1_024;

    private static final int RETIRED_SECONDS = 3;
    private static final long DRAIN_MILLIS = 500;
    private static final long STOP_MILLIS = 2_000;

    private final ClientLoops loops;
    private final ConnectionLimits connectionLimits;
    private final @Nullable ClientTls tls;
    private final OptionalTls optionalTls;
    private final HttpRules httpRules;
    private final List<Server> servers = new ArrayList<>();

    /// The gRPC servers on the protocols' own ports, by protocol name.
    private final Map<String, List<Server>> protocolServers = new TreeMap<>();

    private final List<MetricsListener> metrics = new ArrayList<>();
    private final ProtocolListener protocolListener;
    private final @Nullable Tracing tracing;
    private final SlowStart slowStart;
    private final OpenPorts openPorts;
    private @Nullable ClusterOverview clusterOverview;
    private Supplier<List<DeclaredRoute>> routes = List::of;

    /// Whether any gRPC port accepts both encrypted and unencrypted connections.
    private boolean detectsTls;

    private ClientListener(
            ClientLoops loops, @Nullable ClientTls tls, @Nullable Tracing tracing, ServerConfig config, Member member) {
        this.httpRules = new HttpRules(config.browserRules(), () -> isAuthOn(member));
        this.loops = loops;
        this.tls = tls;
        this.connectionLimits = ConnectionLimits.ofThisMachine(
                new ConnectionMemory(member.condition().memory()));
        this.optionalTls = new OptionalTls(config);
        this.tracing = tracing;
        this.openPorts = new OpenPorts(config, () -> isAuthOn(member));
        this.slowStart = new SlowStart(member.condition().warmth(), System::nanoTime);
        this.protocolListener = new ProtocolListener(
                tls,
                optionalTls,
                config.tls().isCertificateLogin(),
                connectionLimits,
                config.clients().proxies(),
                httpRules,
                openPorts);
    }

    /// Opens all ports.
    ///
    /// @param tls the result of [#tls]; the listener closes it together with the ports
    /// @param peerCertificates supplies the certificates for connections to peers, for the metrics
    public static ClientListener open(
            ServerConfig config,
            @Nullable ClientTls tls,
            Member member,
            NettyPeerNetwork network,
            Supplier<List<X509Certificate>> peerCertificates,
            RunningProtocols protocols,
            DiskSpaceMonitor.Volumes volumes)
            throws IOException {
        var loops = new ClientLoops(config.name(), member.metrics());
        Tracing tracing =
                config.tracing() == null ? null : Tracing.start(config.tracing(), member.metrics().writeLatencyMetrics);
        ClientListener listener = new ClientListener(loops, tls, tracing, config, member);
        String version = EtcdOptions.DEFAULT.version();
        GrpcMetrics calls = new GrpcMetrics(
                protocols.allServices(), protocols.traffic(), config.clients().isExtensive());
        EtcdMetrics etcdMetrics =
                new EtcdMetrics(member, network, version, config.storage().quota());
        CertificateMetrics certificates = certificates(config, tls, protocols);
        certificates.add("peer", peerCertificates);
        List<MetricsSource> sources = new ArrayList<>(List.of(
                etcdMetrics,
                new AlthingMetrics(
                        member,
                        network,
                        listener.connectionLimits,
                        volumes,
                        PlaintextListener.of(config),
                        config.featureLevelMax()),
                certificates,
                new SpaceMetrics(member),
                new BackupMetrics(
                        member.metrics().backup, () -> !member.store().sites().isStandby()),
                new StandbyMetrics(member),
                calls,
                new ProcessMetrics()));
        sources.addAll(protocols.metrics());
        MetricsPage page = new MetricsPage(sources);
        var metricsAccess = new MetricsAccess(protocols.context(), page);
        var scrapes = protocols.context().newRequestQueue("metrics", 1, SCRAPES_WAITING_MAX);
        var gate = protocols.context().clientGate();
        HttpPages pages = new HttpPages(member, version, page, scrapes, metricsAccess, etcdMetrics, gate);
        ClusterOverview clusterOverview = new ClusterOverview(
                member, network, page, protocols::activityJson, protocols.traffic(), InstantSource.system());
        listener.clusterOverview = clusterOverview;
        connectViews(protocols.context(), network, clusterOverview);
        JsonGateway gateway = config.clients().hasGateway() ? protocols.gateway() : null;
        HttpServices http = new HttpServices(
                pages,
                gateway,
                protocols.gateway()::isResponsibleFor,
                gateway == null
                        ? null
                        : new ConsoleHandler(
                                gateway, clusterOverview, metricsAccess, Addresses.of(protocols.context())),
                protocols.httpRouter(),
                () -> member.isCaughtUp() && gate.isOpen(),
                protocols.context().userMeters(),
                protocols.traffic(),
                protocols.context().member().memory(HeapShare.WORK));
        try {
            listener.listen(config, member, protocols, calls, http);
            clusterOverview.report(
                    listener.openPorts.advertise(protocols.context(), network, clusterOverview::portsOf));
        } catch (IOException e) {
            listener.close();
            listener.stopEventLoops();
            throw e;
        }
        return listener;
    }

    private static CertificateMetrics certificates(
            ServerConfig config, @Nullable ClientTls tls, RunningProtocols protocols) {
        CertificateMetrics certificates = protocols.context().certificates();
        if (tls != null) {
            certificates.add("client", tls::allCertificates);
        }
        if (config.standby() instanceof StandbyOptions.OfCluster source) {
            certificates.addFile("standby", source.authorities());
            certificates.addFile("standby", source.certificate());
        }
        return certificates;
    }

    /// Lets the members ask each other for their parts of the views of who uses what.
    private static void connectViews(ProtocolContext context, NettyPeerNetwork network, ClusterOverview overview) {
        context.find(ClusterViews.class).ifPresent(views -> {
            views.connect(overview::viewOf);
            network.viewSource(views::answer);
        });
    }

    private void listen(
            ServerConfig config, Member member, RunningProtocols protocols, GrpcMetrics calls, HttpServices http)
            throws IOException {
        routes = () -> Stream.concat(protocols.declaredRoutes().stream(), http.ownRoutes())
                .toList();
        protocols.context().provide(OwnPorts.class, new OwnPorts() {
            @Override
            public List<InetSocketAddress> allAddresses() {
                Stream<SocketAddress> ofServer = Stream.of(
                                config.urls().listenClient(),
                                config.urls().listenPeer(),
                                config.clients().metricsUrls())
                        .flatMap(List::stream)
                        .map(url -> Peer.Endpoint.of(url).address());
                Stream<InetSocketAddress> ofProtocols = config.protocols().stream()
                        .flatMap(protocol -> protocol.listenUrls().stream())
                        .map(ListenUrl::address);
                return tcp(Stream.concat(ofServer, ofProtocols));
            }

            @Override
            public CompletableFuture<List<X509Certificate>> certificates() {
                return (tls == null ? optionalTls.open() : CompletableFuture.completedFuture(tls))
                        .thenApply(ClientTls::certificates);
            }
        });
        var budget = new InboundBudget(member.memory(HeapShare.INBOUND));
        var ports = new GrpcPorts(config, tls, connectionLimits, tracing, calls, budget, protocols, httpRules);
        for (String url : config.urls().listenClient()) {
            Peer.Endpoint endpoint = Peer.Endpoint.of(url);
            servers.add(ports.open(
                    loops.ofClientPort(),
                    endpoint.toString(),
                    NettyChannels.resolve(endpoint.address()),
                    endpoint.isEncrypted(),
                    null,
                    protocols.services(),
                    null,
                    slowStart::admit,
                    user -> new HttpHandler(http, user, () -> !user.isEmpty() && isAuthOn(member))));
            openPorts.addClientPort(servers.getLast().getListenSockets().getFirst(), endpoint.isEncrypted());
        }
        ConnectionLimits monitors = connectionLimits.forMonitors();
        for (String url : config.clients().metricsUrls()) {
            Peer.Endpoint endpoint = Peer.Endpoint.of(url);
            ClientTls shown = endpoint.isEncrypted() ? tls : null;
            metrics.add(
                    MetricsListener.open(loops.ofClientPort(), endpoint, http.onlyPages(), httpRules, monitors, shown));
        }
        for (RunningProtocols.RunningProtocol protocol : protocols.all()) {
            EventLoopGroup assigned = loops.assign(protocol.protocol());
            protocolListener.open(protocol, assigned, protocols);
            protocolServers.put(protocol.name(), openGrpc(ports, assigned, protocols, protocol));
        }
        closeConnectionsWhileRetired(member);
    }

    /// The data of a retired primary never changes, so a watch, a subscription or a long poll would be
    /// silent for ever. Every protocol's clients understand a closed connection, so none stays open
    /// for more than a few seconds. The gRPC calls of the client port end one by one instead, because
    /// the operator's calls must go on.
    private void closeConnectionsWhileRetired(Member member) {
        List<Integer> clientPorts =
                addresses().stream().map(InetSocketAddress::getPort).toList();
        Runnable round = () -> {
            if (member.store().sites().isRetired()) {
                connectionLimits.closeAfterRounds(
                        RETIRED_SECONDS,
                        local -> !(local instanceof InetSocketAddress tcp) || clientPorts.contains(tcp.getPort()));
            }
        };
        Background.scheduleWithFixedDelay(loops.ofClientPort(), round, 1, 1, TimeUnit.SECONDS);
    }

    private List<Server> openGrpc(
            GrpcPorts ports,
            EventLoopGroup assigned,
            RunningProtocols protocols,
            RunningProtocols.RunningProtocol protocol)
            throws IOException {
        List<Server> opened = new ArrayList<>();
        for (GrpcEndpoint endpoint : protocol.grpcEndpoints()) {
            for (ListenUrl url : protocol.configured().settings().get(endpoint.listen())) {
                detectsTls |= endpoint.detectsTls();
                opened.add(ports.open(
                        assigned,
                        url.toString(),
                        NettyChannels.resolve(url.address()),
                        url.isEncrypted(),
                        endpoint.detectsTls() ? optionalTls : null,
                        protocols.metered(protocol.name(), endpoint.services()),
                        endpoint.connections(),
                        () -> true,
                        null));
                openPorts.add(
                        protocol.configured(),
                        protocol.protocol(),
                        endpoint.listen(),
                        url,
                        opened.getLast().getListenSockets().getFirst());
                protocols
                        .traffic()
                        .of(protocol.name())
                        .listensOn(url, opened.getLast().getListenSockets().getFirst());
            }
        }
        return opened;
    }

    private static boolean isAuthOn(Member member) {
        return member.store().auth().isEnabled();
    }

    /// Loads the certificates for the client ports. It is called before anything else starts.
    /// Returns null, without loading anything, if no port is encrypted.
    public static @Nullable ClientTls tls(ServerConfig config) throws IOException {
        boolean isAnyEncrypted = Stream.concat(
                        config.urls().listenClient().stream(), config.clients().metricsUrls().stream())
                .anyMatch(url -> Peer.Endpoint.of(url).isEncrypted());
        boolean isProtocolEncrypted = config.protocols().stream()
                .flatMap(protocol -> protocol.listenUrls().stream())
                .anyMatch(ListenUrl::isEncrypted);
        return isAnyEncrypted || isProtocolEncrypted
                ? ClientTls.open(Objects.requireNonNull(config.tls().clients()), config.name())
                : null;
    }

    /// Returns all routes that the ports serve, each with the access that it requires.
    public List<DeclaredRoute> routes() {
        return routes.get();
    }

    /// Returns the TCP addresses of the client port. Unix sockets are omitted.
    public List<InetSocketAddress> addresses() {
        return tcp(servers.stream().flatMap(server -> server.getListenSockets().stream()));
    }

    public List<InetSocketAddress> metricsAddresses() {
        return tcp(metrics.stream().map(MetricsListener::address));
    }

    /// Starts accepting connections on the protocols' ports that do not use gRPC.
    ///
    /// Call this method once the member has applied all entries that were committed when it started
    /// and, in a new cluster, the modules accept requests. The gRPC ports are open earlier, because
    /// each gRPC call waits for this state by itself.
    public void serveProtocols() {
        protocolListener.serve();
        slowStart.caughtUp();
        openPorts.warnIfUnprotected();
        if (detectsTls) {
            optionalTls.prepare();
        }
    }

    /// Returns the addresses of a protocol's own ports in the order of its endpoints, with the gRPC
    /// ports last.
    public List<InetSocketAddress> protocolAddresses(String protocol) {
        Stream<InetSocketAddress> grpc = tcp(protocolServers.getOrDefault(protocol, List.of()).stream()
                        .flatMap(server -> server.getListenSockets().stream()))
                .stream();
        return Stream.concat(protocolListener.addresses(protocol).stream(), grpc)
                .toList();
    }

    private static List<InetSocketAddress> tcp(Stream<? extends SocketAddress> addresses) {
        return addresses
                .filter(InetSocketAddress.class::isInstance)
                .map(InetSocketAddress.class::cast)
                .toList();
    }

    @Override
    public void close() {
        metrics.forEach(MetricsListener::close);
        protocolListener.closePorts();
        connectionLimits.finishHttp(STOP_MILLIS);
        protocolListener.closeConnections();
        // Send GOAWAY and let requests in flight finish. Wait only briefly, because streams never end on their own.
        protocolServers.values().forEach(servers::addAll);
        servers.forEach(Server::shutdown);
        awaitTermination(DRAIN_MILLIS);
        connectionLimits.closeGrpc();
        servers.forEach(Server::shutdownNow);
        awaitTermination(STOP_MILLIS);
        if (tls != null) {
            tls.close();
        }
        if (tracing != null) {
            tracing.close();
        }
        if (clusterOverview != null) {
            clusterOverview.close();
        }
    }

    /// Stops the event loops of the connections. The member must be stopped first, because until
    /// then it sends responses, even to closed connections.
    public void stopEventLoops() {
        // Until the protocols have stopped, a controller can ask for the certificate, which may then be written.
        optionalTls.close();
        loops.stop(STOP_MILLIS);
    }

    private void awaitTermination(long millis) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        for (Server server : servers) {
            try {
                server.awaitTermination(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
