package io.althing.protocol.dns.answer;

import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What DNS answers from. Names arrive in lower case and match names in any case.
public interface DnsDirectory {
    /// Whether clients of DNS may read anything. If not, each query is refused.
    boolean isReadable();

    /// What is known of another data centre; null if there is none with this name.
    @Nullable
    DnsDirectory datacenter(String name);

    /// The instances of a service, whatever their state and health; none if DNS may not read them.
    List<ServiceInstance> instances(String service);

    /// The result of a prepared query.
    ///
    /// @param datacenter where the instances are; empty for that of this directory
    /// @param ttlSeconds how long resolvers may keep it; 0 for as long as other responses
    record QueryResult(List<ServiceInstance> instances, String datacenter, long ttlSeconds) {}

    /// Executes a prepared query of Consul's API. Returns null if there is none with this name.
    @Nullable
    QueryResult query(String name);

    /// Returns null if there is no such node, or if DNS may not read it.
    @Nullable
    Node node(String name);

    /// The names of the nodes that have an IP address.
    List<String> nodesAt(InetAddress address);

    /// The IP addresses of the servers that answer DNS queries.
    List<InetAddress> servers();
}
