package io.althing.chaos.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Routes all traffic between members through proxies, so that network faults can be injected. Each
/// member has a proxy, and other members know only the proxy's address. Each direction between two
/// members is a route with its own [NetworkConditions].
public final class NetworkProxy implements AutoCloseable {
    private final List<MemberProxy> memberProxies = new ArrayList<>();
    private final Map<List<Integer>, ProxyRoute> proxyRoutes = new ConcurrentHashMap<>();

    /// Starts a proxy for each member.
    ///
    /// @param hiddenPorts the ports on which the members really listen, by member index
    public NetworkProxy(List<Integer> hiddenPorts) throws IOException {
        try {
            for (int port : hiddenPorts) {
                int to = memberProxies.size();
                memberProxies.add(new MemberProxy(url -> routes(url, to), port));
            }
        } catch (IOException e) {
            close();
            throw e;
        }
        memberProxies.forEach(MemberProxy::open);
    }

    /// Returns the URL of the member's proxy, at which the other members reach it.
    public String url(int member) {
        return memberProxies.get(member).url();
    }

    /// Returns the routes between two members. A connection from an unknown URL gets no faults.
    private MemberProxy.Routes routes(String fromUrl, int to) {
        int from = memberProxies.stream().map(MemberProxy::url).toList().indexOf(fromUrl);
        return from < 0
                ? new MemberProxy.Routes(new ProxyRoute(), new ProxyRoute())
                : new MemberProxy.Routes(route(from, to), route(to, from));
    }

    ProxyRoute route(int from, int to) {
        return proxyRoutes.computeIfAbsent(List.of(from, to), _ -> new ProxyRoute());
    }

    /// Sets the conditions for the traffic from one member to another. They also apply to existing
    /// connections.
    public void setConditions(int from, int to, NetworkConditions networkConditions) {
        route(from, to).setConditions(networkConditions);
    }

    @Override
    public void close() {
        memberProxies.forEach(MemberProxy::close);
    }
}
