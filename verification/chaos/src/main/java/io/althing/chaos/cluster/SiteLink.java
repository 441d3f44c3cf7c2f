package io.althing.chaos.cluster;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Forwards the connections from one site to the members of the other, with a delay. Thread-safe.
public final class SiteLink implements AutoCloseable {

    private final NetworkConditions delayed;
    private final ProxyRoute route = new ProxyRoute();
    private final List<MemberProxy> proxies = new ArrayList<>();

    /// Starts the link, with a delay in each direction.
    public SiteLink(List<URI> members, Duration delay) throws IOException {
        this.delayed = NetworkConditions.delayed(delay.toNanos(), 0);
        route.setConditions(delayed);
        for (URI member : members) {
            proxies.add(new MemberProxy(_ -> new MemberProxy.Routes(route, route), member.getPort()));
        }
        proxies.forEach(MemberProxy::open);
    }

    /// Returns the value for `--standby-of`.
    public String urls() {
        return proxies.stream().map(MemberProxy::url).collect(Collectors.joining(","));
    }

    /// Breaks all connections and refuses new ones, or ends that.
    public void cut(boolean isCut) {
        route.setConditions(isCut ? NetworkConditions.REFUSED : delayed);
    }

    @Override
    public void close() {
        proxies.forEach(MemberProxy::close);
        cut(true);
    }
}
