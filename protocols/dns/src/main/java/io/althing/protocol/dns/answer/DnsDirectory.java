package io.althing.protocol.dns.answer;

import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The source of the services and nodes from which DNS queries are answered. Names are passed in
/// lower case, and must be matched without regard to case.
public interface DnsDirectory {
    /// Returns whether DNS clients may read anything at all. If not, every query is refused.
    boolean isReadable();

    /// Returns the directory of another data centre, or null if no data centre has this name.
    @Nullable
    DnsDirectory datacenter(String name);

    /// Returns all instances of a service, whatever their state and health. The list is empty if
    /// DNS clients may not read the service.
    List<ServiceInstance> instances(String service);

    /// Notes that a query looks up a service without reading its instances.
    default void reportLookup(String service) {}

    /// The result of a prepared query.
    ///
    /// @param datacenter the data centre of the instances, or an empty string for this directory's
    ///     data centre
    /// @param ttlSeconds how long resolvers may cache the result, or 0 for the default
    record QueryResult(List<ServiceInstance> instances, String datacenter, long ttlSeconds) {}

    /// Executes a prepared query of Consul's API. Returns null if there is none with this name.
    @Nullable
    QueryResult query(String name);

    /// Returns the node with this name, or null if there is no such node or DNS clients may not
    /// read it.
    @Nullable
    Node node(String name);

    /// Returns the names of the nodes that have this IP address.
    List<String> nodesAt(InetAddress address);

    /// Returns the IP addresses of the servers that answer DNS queries.
    List<InetAddress> servers();
}
