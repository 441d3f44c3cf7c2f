package io.althing.access;

import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Lets the team `shop` exceed the limits that root sets for it.
final class OwnLimits implements AutoCloseable {
    private final SecuredCluster cluster;
    private final Wires wires;
    private final List<GrpcWire.Call> openCalls = new ArrayList<>();
    private final List<RespClient> connections = new ArrayList<>();

    OwnLimits(SecuredCluster cluster, Wires wires) {
        this.cluster = cluster;
        this.wires = wires;
    }

    /// Lowers each limit of the team in turn, and sends requests until that limit refuses one. All
    /// limits stay low, and the team keeps what it holds, until the next call.
    void exceed() throws IOException {
        cluster.token(Client.SHOP_ADMIN);
        close();
        var none = Stream.of(UserLimit.values())
                .map(each -> UserLimits.of(each, Integer.MAX_VALUE))
                .reduce(UserLimits.NONE, UserLimits::with);
        cluster.change(new AuthChange.LimitRole("shop:team", none));
        // A rate would refuse the requests that must reach the other limits.
        Comparator<UserLimit> ratesLast =
                Comparator.comparing(each -> each.label().endsWith("per-second"));
        for (UserLimit limit : Stream.of(UserLimit.values()).sorted(ratesLast).toList()) {
            cluster.change(new AuthChange.LimitRole("shop:team", UserLimits.of(limit, 2)));
            if (!Polling.isTrueWithin(
                    Duration.ofSeconds(30),
                    Duration.ofMillis(1),
                    () -> use(limit).contains(limit.label()))) {
                throw new AssertionError("shop does not reach its limit " + limit.label());
            }
        }
    }

    /// Uses more of a limit, and returns the responses so far.
    private String use(UserLimit limit) {
        try {
            return switch (limit) {
                case STORED_BYTES, REQUESTS_PER_SECOND, BYTES_PER_SECOND -> open("KV/Put {key:<shop/key>}");
                case WATCHES -> open("Watch/Watch {create_request:{key:<shop/key>}}");
                case CONNECTIONS -> {
                    connections.add(new RespClient(cluster.port("redis")));
                    String login = connections.getLast().call("AUTH", Client.SHOP_ADMIN.user, Client.PASSWORD);
                    yield login.equals("+OK") ? connections.getLast().call("GET", "shop:key") : login;
                }
            };
        } catch (Exception e) {
            throw new AssertionError(limit.label(), e);
        }
    }

    private String open(String request) throws Exception {
        openCalls.add(((GrpcWire) wires.of("etcd", request)).open(Wires.expand(request, Map.of()), Client.SHOP_ADMIN));
        return openCalls.stream().map(GrpcWire.Call::replies).toList().toString();
    }

    @Override
    public void close() throws IOException {
        openCalls.forEach(GrpcWire.Call::close);
        openCalls.clear();
        while (!connections.isEmpty()) {
            connections.removeLast().close();
        }
    }
}
