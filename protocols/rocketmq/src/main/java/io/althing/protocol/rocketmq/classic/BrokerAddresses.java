package io.althing.protocol.rocketmq.classic;

import io.althing.node.ClusterHealth;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.address.Addresses;
import io.althing.platform.address.AdvertisedPort;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.platform.error.ErrorKind;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/// Finds the addresses at which classic clients reach the members. Thread-safe.
public final class BrokerAddresses {
    /// How long to wait for the health of the members. It must be well below the 3 s that a client
    /// waits for a route.
    private static final long HEALTH_WAIT_MILLIS = 500;

    /// How long a client may keep using a route. Most clients refresh their routes every 30 s.
    private static final long ROUTE_USE_MILLIS = 600_000;

    private record Peer(long id, String address) {}

    private final ProtocolContext context;
    private final Member member;
    private final AdvertisedPort port;

    /// When this member last returned a route without a member that was down.
    private volatile long substitutedMillis;

    /// @param listed the value of `--rocketmq-advertised-addresses`
    public BrokerAddresses(ProtocolContext context, Map<String, ServerAddress> listed) {
        this.context = context;
        this.member = context.member();
        this.port = Addresses.of(context).port("rocketmq-classic").withList(listed);
    }

    /// Returns the `host:port` at which a client reaches this member.
    String own(ClientRoute route) {
        return port.own(route)
                .orElseThrow(() -> ErrorKind.FAILED_PRECONDITION.because(
                        "this member knows no address at which this client can reach it: set --advertise"))
                .authority();
    }

    /// Returns the address that messages and their ids name as the host that stores them. Clients
    /// connect there to look up a message by its id. The format cannot hold a host name.
    InetSocketAddress storeHost(ClientRoute route) {
        ServerAddress own = port.own(route).orElse(null);
        return own != null && NetUtil.createInetAddressFromIpAddressString(own.host()) instanceof InetAddress host
                ? new InetSocketAddress(host, own.port())
                : Objects.requireNonNull(route.local(), "a TCP connection has a local address");
    }

    /// Returns one address for each member, beginning with this member. A member that is down,
    /// warms up or stops is replaced by the next one. The length of the list therefore stays the
    /// same, and so does the queue that a producer computes from a key.
    CompletableFuture<List<String>> all(ClientRoute route) {
        String own = own(route);
        List<Peer> peers = peers(route);
        if (peers.isEmpty()) {
            return CompletableFuture.completedFuture(List.of(own));
        }
        return liveness().thenApplyAsync(isAlive -> withSubstitutes(own, peers, isAlive), context.blockingExecutor());
    }

    /// Returns whether this member answers searches. A client sends a search to every broker of its
    /// route and joins the results, so only the live member with the lowest id answers.
    ///
    /// A member that has recently left another member out of a route answers too, because its
    /// clients may still use that route. They can then see a message twice, but they do not miss
    /// it.
    CompletableFuture<Boolean> answersSearches(ClientRoute route) {
        long self = member.status().memberId();
        var lower = peers(route).stream().filter(peer -> peer.id() < self).toList();
        if (lower.isEmpty() || member.clusterClock().millis() - substitutedMillis < ROUTE_USE_MILLIS) {
            return CompletableFuture.completedFuture(true);
        }
        return liveness()
                .thenApplyAsync(
                        isAlive -> lower.stream().noneMatch(peer -> isAlive.test(peer.id())),
                        context.blockingExecutor());
    }

    private CompletableFuture<LongPredicate> liveness() {
        var health = new CompletableFuture<ClusterHealth>();
        member.health(health::complete);
        return health.<LongPredicate>thenApply(known -> known::isAlive)
                .completeOnTimeout(_ -> true, HEALTH_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private List<String> withSubstitutes(String own, List<Peer> peers, LongPredicate isAlive) {
        var addresses = new ArrayList<String>();
        String nextAlive = own;
        for (Peer peer : peers.reversed()) {
            if (isAlive.test(peer.id()) && !member.condition().warmth().isPeerAvoided(peer.id())) {
                nextAlive = peer.address();
            } else {
                substitutedMillis = member.clusterClock().millis();
            }
            addresses.addFirst(nextAlive);
        }
        addresses.addFirst(own);
        return addresses;
    }

    /// Returns the other voting members, or an empty list if their addresses are not known.
    private List<Peer> peers(ClientRoute route) {
        List<Peer> all = member.members().stream()
                .filter(each -> !each.isLearner())
                .flatMap(each -> port.of(each, route).map(address -> new Peer(each.id(), address.authority())).stream())
                .toList();
        if (Set.copyOf(all.stream().map(Peer::address).toList()).size() < all.size()) {
            // Several members have one address, which must be that of a load balancer.
            return List.of();
        }
        long self = member.status().memberId();
        return all.stream().filter(each -> each.id() != self).toList();
    }
}
