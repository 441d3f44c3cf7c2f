package io.althing.node.transport;

import io.althing.node.environment.FatalErrorHandler;
import io.althing.node.environment.KnownPeers;
import io.althing.node.environment.Peer;
import io.althing.node.environment.PeerListener;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerNetwork;
import io.althing.node.environment.SerialScheduler;
import io.althing.raft.RaftMessage;
import io.althing.raft.membership.MemberId;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The network between members, on Netty.
///
/// Each member opens a connection to every other one, and a second one with the first bulk
/// transfer, so that heartbeats never wait behind a snapshot. A member sends over the connections
/// that it opened, and receives over those that it accepted.
public final class NettyPeerNetwork implements PeerNetwork {
    private static final System.Logger LOG = System.getLogger(NettyPeerNetwork.class.getName());
    private static final Duration FIND_TIMEOUT = Duration.ofSeconds(1);

    private final Identity identity;
    private final @Nullable PeerTls tls;
    private final RandomGenerator random;
    private final EventLoopGroup loops;
    private final ChannelGroup inbound = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final List<Channel> listening = new ArrayList<>();
    private final ConcurrentHashMap<MemberId, PeerConnections> connections = new ConcurrentHashMap<>();
    private volatile KnownPeers knownPeers = KnownPeers.EMPTY;
    private final ConcurrentHashMap<MemberId, PeerTraffic> traffic = new ConcurrentHashMap<>();
    private volatile @Nullable UUID directory;
    private volatile @Nullable PeerListener events;
    private volatile Function<MemberInfoRequest.Topic, String> memberInfoSource = topic -> "";
    private volatile UnaryOperator<String> viewSource = query -> "";
    private volatile @Nullable ApplicantHandler applicant;
    private volatile boolean isClosed;

    /// The ids with which this member identifies itself to its peers.
    public record Identity(long clusterId, MemberId self) {}

    record ApplicantHandler(Supplier<ClusterInfo> response, Runnable onCreationRequest) {}

    private record PeerConnections(Peer peer, PeerConnection control, PeerConnection bulk) {}

    /// Listens at once, but accepts no peer before [#start]. Port 0 selects a free port.
    ///
    /// @param tls required if any endpoint, of this member or of a peer, is encrypted
    /// @throws IOException if it cannot listen on an address; the message says on which one and why
    public NettyPeerNetwork(
            Identity identity, List<Peer.Endpoint> listen, @Nullable PeerTls tls, RandomGenerator random)
            throws IOException {
        this.identity = identity;
        this.tls = tls;
        this.random = random;
        DirectWriter.prepare();
        this.loops = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("peer-" + identity.self(), true), NettyChannels.ioHandlerFactory());
        try {
            for (Peer.Endpoint endpoint : listen) {
                listening.add(listen(endpoint));
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private Channel listen(Peer.Endpoint endpoint) throws IOException {
        SocketAddress address = NettyChannels.resolve(endpoint.address());
        PeerTls encryption = endpoint.isEncrypted() ? Objects.requireNonNull(tls) : null;
        PendingHandshakeLimit limit = new PendingHandshakeLimit();
        ServerBootstrap bootstrap = new ServerBootstrap();
        if (address instanceof InetSocketAddress) {
            bootstrap.option(ChannelOption.SO_REUSEADDR, true).childOption(ChannelOption.TCP_NODELAY, true);
        }
        var bound = bootstrap
                .group(loops)
                .channel(NettyChannels.serverChannelType(address))
                .childHandler(NettyChannels.initializer(channel -> {
                    inbound.add(channel);
                    if (encryption != null) {
                        channel.pipeline().addLast(encryption.accepting());
                    }
                    channel.pipeline().addLast(new InboundHandshakeHandler(NettyPeerNetwork.this, limit));
                }))
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen for peers on " + endpoint + ": "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        return bound.channel();
    }

    /// The TCP addresses that it listens on, with the actual ports.
    public List<InetSocketAddress> addresses() {
        return listening.stream()
                .map(Channel::localAddress)
                .filter(InetSocketAddress.class::isInstance)
                .map(InetSocketAddress.class::cast)
                .toList();
    }

    @Override
    public void start(UUID ownDirectory, PeerListener peerListener) {
        directory = ownDirectory;
        events = peerListener;
        connections.values().forEach(each -> each.control.open());
    }

    /// Takes the place of [#start] in a process that waits to join a cluster. The network then
    /// answers requests for a [ClusterInfo], and closes all other connections.
    public void startAsApplicant(Supplier<ClusterInfo> response, Runnable onCreationRequest) {
        applicant = new ApplicantHandler(response, onCreationRequest);
    }

    @Nullable
    ApplicantHandler applicant() {
        return applicant;
    }

    @Override
    public void send(MemberId to, PeerMessage message) {
        PeerConnections each = connections.get(to);
        if (each != null) {
            (message.isBulk() ? each.bulk : each.control).send(message);
        }
    }

    @Override
    public void sendDirectly(MemberId to, RaftMessage.AppendReply reply) {
        PeerConnections each = connections.get(to);
        if (each != null) {
            each.control.sendDirectly(new PeerMessage.Consensus(reply));
        }
    }

    @Override
    public void findClusters(List<String> urls, Consumer<Map<String, Long>> clusters) {
        Thread.ofVirtual().name("preflight").start(() -> {
            Map<String, Long> found = new TreeMap<>();
            long endNanos = System.nanoTime() + FIND_TIMEOUT.toNanos();
            try (PeerQueryClient call = new PeerQueryClient(tls)) {
                for (String url : urls) {
                    if (System.nanoTime() - endNanos < 0) {
                        ask(call, url, found);
                    }
                }
                clusters.accept(found);
            }
        });
    }

    private static void ask(PeerQueryClient call, String url, Map<String, Long> found) {
        try {
            found.put(url, call.ask(Peer.Endpoint.of(url), FIND_TIMEOUT).clusterId());
        } catch (IOException e) {
            boolean isRefused = String.valueOf(e.getMessage()).contains("refused");
            if (!isRefused) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=address_unreachable url={0} reason=\"{1}\" note=\"the member is added anyway;"
                                + " check the address if it does not connect\"",
                        url,
                        e.getMessage());
            }
        }
    }

    @Override
    public synchronized void knownPeers(KnownPeers known) {
        knownPeers = known;
        connections.forEach((id, each) -> {
            if (!known.knows(id)) {
                drop(id);
            }
        });
        // Close the connections of members that are now refused. They reconnect, and then learn the reason.
        for (Channel channel : inbound) {
            HandshakeRequest request =
                    channel.attr(InboundHandshakeHandler.FROM).get();
            if (request != null && isRefused(known, request)) {
                Channels.close(channel);
            }
        }
        for (Peer peer : known.others(identity.self())) {
            PeerConnections present = connections.get(peer.id());
            if (present != null && present.peer.equals(peer)) {
                continue;
            }
            drop(peer.id());
            PeerConnections fresh = new PeerConnections(
                    peer, new PeerConnection(this, peer, false), new PeerConnection(this, peer, true));
            connections.put(peer.id(), fresh);
            if (events != null && !isClosed) {
                fresh.control.open();
            }
        }
    }

    private static boolean isRefused(KnownPeers known, HandshakeRequest request) {
        MemberId from = new MemberId(request.from());
        return known.removed().contains(from) || known.hasOtherDirectory(from, request.directory());
    }

    private void drop(MemberId id) {
        PeerConnections gone = connections.remove(id);
        if (gone != null) {
            gone.control.close();
            gone.bulk.close();
        }
    }

    /// A peer has connected to this member. If the connection back to it is waiting for its next
    /// attempt, it is opened at once, as the peer would receive nothing until then.
    void peerConnected(MemberId peer) {
        PeerConnections each = connections.get(peer);
        if (each != null) {
            each.control.reconnectNow();
            each.bulk.reconnectNow();
        }
    }

    PeerTraffic traffic(MemberId peer) {
        if (!traffic.containsKey(peer)) {
            traffic.keySet().removeAll(knownPeers.removed());
        }
        return traffic.computeIfAbsent(peer, any -> new PeerTraffic());
    }

    /// The traffic with each peer. Removed members are forgotten, so that their metrics end.
    public SortedMap<MemberId, PeerTraffic> traffic() {
        traffic.keySet().removeAll(knownPeers.removed());
        return new TreeMap<>(traffic);
    }

    /// The state of one connection to a peer.
    ///
    /// @param type `control`, or `bulk` for snapshots
    public record ConnectionState(
            MemberId peer, String type, boolean isConnected, int queuedMessages, long unsentBytes) {}

    /// Returns the state of all connections, including those that are not established. A peer's
    /// connection for snapshots is listed only after the first snapshot for that peer.
    public List<ConnectionState> connectionStates() {
        return connections.values().stream()
                .flatMap(each -> Stream.of(state(each, each.control, "control"), state(each, each.bulk, "bulk"))
                        .limit(each.bulk.isNeeded() ? 2 : 1))
                .sorted(Comparator.comparing(ConnectionState::peer).thenComparing(ConnectionState::type))
                .toList();
    }

    private static ConnectionState state(PeerConnections connections, PeerConnection peerConnection, String type) {
        return new ConnectionState(
                connections.peer.id(),
                type,
                peerConnection.isReady(),
                peerConnection.queuedMessages(),
                peerConnection.unsentBytes());
    }

    /// The peers with an established connection.
    public List<MemberId> connectedPeers() {
        return connections.values().stream()
                .filter(each -> each.control.isReady())
                .map(each -> each.peer.id())
                .sorted()
                .toList();
    }

    /// A scheduler on the network's event loop.
    public SerialScheduler scheduler(FatalErrorHandler fatalErrorHandler) {
        return new EventLoopScheduler(loops.next(), fatalErrorHandler);
    }

    public Identity identity() {
        return identity;
    }

    /// Sets the function that produces the responses to [MemberInfoRequest]s. The function may be
    /// called on any thread.
    public void memberInfoSource(Function<MemberInfoRequest.Topic, String> ofThisMember) {
        memberInfoSource = ofThisMember;
    }

    /// Sets the function that answers each [MemberInfoRequest.ViewQuery]. The function may block.
    public void viewSource(UnaryOperator<String> ofThisMember) {
        viewSource = ofThisMember;
    }

    String view(String query) {
        return viewSource.apply(query);
    }

    String memberInfo(MemberInfoRequest.Topic topic) {
        return memberInfoSource.apply(topic);
    }

    /// A client for requests to peers; the caller closes it.
    public PeerQueryClient newQueryClient() {
        return new PeerQueryClient(tls);
    }

    HandshakeRequest handshakeRequest(MemberId to, boolean isBulk) {
        return new HandshakeRequest(
                identity.clusterId(),
                identity.self().value(),
                to.value(),
                Objects.requireNonNull(directory),
                knownPeers.restoredState(),
                isBulk,
                knownPeers.urls().getOrDefault(identity.self(), List.of()));
    }

    KnownPeers knownPeers() {
        return knownPeers;
    }

    @Nullable
    PeerListener events() {
        return isClosed ? null : events;
    }

    @Nullable
    PeerTls tls() {
        return tls;
    }

    EventLoopGroup loops() {
        return loops;
    }

    /// Returns a random delay between `nanos / 2` and `nanos`, so that members do not all reconnect
    /// at the same moment.
    long jitter(long nanos) {
        synchronized (random) {
            return nanos / 2 + random.nextLong(nanos / 2 + 1);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        connections.keySet().forEach(this::drop);
        listening.forEach(Channels::close);
        // Closing the event loop does not close accepted connections: peers would keep sending
        // until this process ends.
        inbound.close().awaitUninterruptibly();
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
