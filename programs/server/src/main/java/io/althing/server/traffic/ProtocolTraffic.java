package io.althing.server.traffic;

import io.althing.node.Member;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.Protocol;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.usage.ClientMeter;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.server.traffic.TrafficReport.Client;
import io.althing.server.traffic.TrafficReport.LeaderChange;
import io.althing.store.data.Limit;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The traffic statistics of all protocols on this member. The listeners do the counting, so a
/// protocol needs no code for it, except [Protocol#errorsInResponses]. Thread-safe.
public final class ProtocolTraffic implements MetricsSource {
    @Limit(
            of = "clients of a protocol that one member lists",
            per = Limit.Per.CLUSTER,
            beyond = "those with the fewest connections are left out",
            unshared = "it only shortens a report for operators")
    private static final int CLIENTS_MAX = 100;

    private static final int LEADER_CHANGES_MAX = 8;

    private final Member member;
    private final InstantSource clock;
    private final Map<String, ProtocolCounts> byName = new TreeMap<>();
    private final Map<String, ProtocolCounts> byRoute = new HashMap<>();
    private final Set<OpenConnection> connections = ConcurrentHashMap.newKeySet();
    private final List<LeaderChange> leaderChanges = new CopyOnWriteArrayList<>();

    /// The id of the last leader that [#sample] has seen; 0 if it has seen none.
    private long leaderId;

    /// Creates the counters for all protocols.
    ///
    /// @param protocols the running protocols by name
    public ProtocolTraffic(Member member, Map<String, Protocol> protocols, InstantSource clock) {
        this.member = member;
        this.clock = clock;
        protocols.forEach((name, protocol) -> {
            var counts = new ProtocolCounts(name);
            counts.include(() -> 0, protocol::errorsInResponses);
            byName.put(name, counts);
            protocol.requestAccess().keySet().forEach(method -> byRoute.put("/" + method, counts));
            protocol.jsonRoutes().forEach(route -> byRoute.put(route.path(), counts));
            protocol.httpRoutes().forEach(route -> byRoute.put(route.path(), counts));
        });
    }

    /// Returns the counters of a protocol, which must be enabled.
    public ProtocolCounts of(String protocol) {
        return Objects.requireNonNull(byName.get(protocol));
    }

    /// Returns the counters of the protocol that serves a gRPC method, a JSON route or an HTTP
    /// route. Returns null if no protocol has this path.
    public @Nullable ProtocolCounts ofPath(String path) {
        return byRoute.get(path);
    }

    /// Starts tracking a connection. The tracking ends when the channel closes.
    public OpenConnection connect(Channel channel, ClientMeter meter) {
        OpenConnection connection = connect(() -> NettyChannels.clientAddress(channel), meter);
        channel.closeFuture().addListener(_ -> connection.close());
        return connection;
    }

    private OpenConnection connect(Supplier<@Nullable SocketAddress> remote, ClientMeter meter) {
        Supplier<String> address = () ->
                remote.get() instanceof InetSocketAddress tcp ? tcp.getAddress().getHostAddress() : "";
        return new OpenConnection(address, clock.millis(), meter, connections);
    }

    /// Returns a transport filter that tracks gRPC connections and sets [OpenConnection#OF_CALL].
    /// Install it after [UsageInterceptor#connections].
    public ServerTransportFilter grpcConnections() {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes transport) {
                var connection = connect(
                        () -> transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), UsageInterceptor.meterOf(transport));
                return transport.toBuilder()
                        .set(OpenConnection.OF_CALL, connection)
                        .build();
            }

            @Override
            public void transportTerminated(@Nullable Attributes transport) {
                if (transport != null && transport.get(OpenConnection.OF_CALL) instanceof OpenConnection connection) {
                    connection.close();
                }
            }
        };
    }

    /// Records the counts of the past second, and any change of leader. Call this method once per
    /// second, from one thread at a time.
    public void sample() {
        for (ProtocolCounts each : byName.values()) {
            each.recentRequests.record(each.requests());
            each.recentErrors.record(each.errors());
        }
        Member.MemberStatus status = member.status();
        if (status.leaderId() == 0 || status.leaderId() == leaderId) {
            return;
        }
        if (leaderId != 0) {
            leaderChanges.add(new LeaderChange(
                    clock.millis(), status.term(), Long.toHexString(leaderId), Long.toHexString(status.leaderId())));
            if (leaderChanges.size() > LEADER_CHANGES_MAX) {
                leaderChanges.removeFirst();
            }
        }
        leaderId = status.leaderId();
    }

    public TrafficReport report() {
        return new TrafficReport(
                byName.values().stream()
                        .map(each -> new TrafficReport.Use(
                                each.name,
                                each.ports.stream().map(ListenUrl::toString).toList(),
                                each.connections.get(),
                                each.requests(),
                                each.errors(),
                                Arrays.stream(each.recentRequests.values())
                                        .boxed()
                                        .toList(),
                                Arrays.stream(each.recentErrors.values())
                                        .boxed()
                                        .toList()))
                        .toList(),
                List.copyOf(leaderChanges));
    }

    /// Returns the clients of each protocol. Within a protocol, the clients with the most
    /// connections come first.
    public List<Client> clients() {
        Map<List<Object>, Client> groups = new HashMap<>();
        for (OpenConnection each : connections) {
            List<String> users = each.meter.userNames();
            String address = each.address.get();
            for (ProtocolCounts protocol : each.protocols()) {
                groups.merge(
                        List.of(protocol.name, address, users),
                        new Client(protocol.name, address, users, 1, each.sinceMillis),
                        (known, added) -> new Client(
                                known.protocol(),
                                known.address(),
                                users,
                                known.connections() + 1,
                                Math.min(known.sinceMillis(), added.sinceMillis())));
            }
        }
        return byName.keySet().stream().flatMap(name -> largest(name, groups)).toList();
    }

    private static Stream<Client> largest(String protocol, Map<?, Client> groups) {
        return groups.values().stream()
                .filter(each -> each.protocol().equals(protocol))
                .sorted(Comparator.comparingInt(Client::connections).reversed().thenComparingLong(Client::sinceMillis))
                .limit(CLIENTS_MAX);
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.gauge("althing_protocol_connections", "Open connections of clients, by protocol.");
        byName.forEach((name, each) -> out.sample(each.connections.get(), "protocol", name));
        out.counter("althing_protocol_requests_total", "Requests of clients, with heartbeats, by protocol.");
        byName.forEach((name, each) -> out.sample(each.requests(), "protocol", name));
        out.counter("althing_protocol_errors_total", "Requests that the cluster could not serve, by protocol.");
        byName.forEach((name, each) -> out.sample(each.errors(), "protocol", name));
    }
}
