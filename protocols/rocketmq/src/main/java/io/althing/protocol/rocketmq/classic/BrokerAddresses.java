package io.althing.protocol.rocketmq.classic;

import io.althing.node.ClusterHealth;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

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
    private final String ownAddress;
    private final Map<String, String> advertised;

    /// When this member last returned a route without a member that was down.
    private volatile long substitutedMillis;

    /// @param ownAddress the `host:port` of this member or of a load balancer; empty if it is not
    ///     configured
    /// @param advertised the `host:port` of each member, by member name; empty if it is not
    ///     configured
    public BrokerAddresses(ProtocolContext context, String ownAddress, Map<String, String> advertised) {
        this.context = context;
        this.member = context.member();
        this.ownAddress = ownAddress;
        this.advertised = Map.copyOf(advertised);
    }

    /// Returns the `host:port` at which a client reaches this member.
    ///
    /// @param local the address that the client has connected to, which is used if no address is
    ///     configured
    String own(InetSocketAddress local) {
        return ownAddress.isEmpty()
                ? advertised.getOrDefault(member.status().name(), NetUtil.toSocketAddressString(local))
                : ownAddress;
    }

    /// Returns one address for each member, beginning with this member. A member that is down,
    /// warms up or stops is replaced by the next one. The length of the list therefore stays the
    /// same, and so does the queue that a producer computes from a key.
    CompletableFuture<List<String>> all(InetSocketAddress local) {
        String own = own(local);
        List<Peer> peers = peers(local.getPort());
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
    CompletableFuture<Boolean> answersSearches(InetSocketAddress local) {
        long self = member.status().memberId();
        var lower =
                peers(local.getPort()).stream().filter(peer -> peer.id() < self).toList();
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
    private List<Peer> peers(int port) {
        if (advertised.isEmpty() && !ownAddress.isEmpty()) {
            // Only this member's public address is configured, which suggests NAT or a load balancer. Clients then
            // cannot reach the other members at the hosts of their client URLs.
            return List.of();
        }
        List<Peer> all = member.members().stream()
                .filter(each -> !each.isLearner())
                .flatMap(each -> addressOf(each, port).map(address -> new Peer(each.id(), address)))
                .toList();
        if (Set.copyOf(all.stream().map(Peer::address).toList()).size() < all.size()) {
            // Some members share a host, so they must listen on different ports, which are not known here.
            return List.of();
        }
        long self = member.status().memberId();
        return all.stream().filter(each -> each.id() != self).toList();
    }

    private Stream<String> addressOf(Member.MemberView view, int port) {
        return advertised.isEmpty()
                ? view.clientUrls().stream()
                        .map(url -> URI.create(url).getHost())
                        .filter(Objects::nonNull)
                        .limit(1)
                        .map(host -> host + ":" + port)
                : Stream.ofNullable(advertised.get(view.name()));
    }
}
