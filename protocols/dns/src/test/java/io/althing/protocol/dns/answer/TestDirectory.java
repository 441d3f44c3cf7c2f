package io.althing.protocol.dns.answer;

import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.feature.registry.state.model.TaggedAddress;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// Nodes and instances that a test has put in.
public final class TestDirectory implements DnsDirectory {
    private final List<ServiceInstance> instances = new CopyOnWriteArrayList<>();
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    private final Map<String, TestDirectory> datacenters = new ConcurrentHashMap<>();
    public volatile boolean isReadable = true;

    public TestDirectory addDatacenter(String name) {
        return datacenters.computeIfAbsent(name, _ -> new TestDirectory());
    }

    @Override
    public TestDirectory datacenter(String name) {
        return datacenters.get(name);
    }

    public void addNode(String name, String address, Map<String, String> labels) {
        nodes.put(name, new Node(name, "", address, Collections.emptySortedMap(), new TreeMap<>(labels)));
    }

    /// @param address empty for that of the node
    public void add(String service, String node, String address, int port, Health health, String... tags) {
        var instance = new Instance(
                new InstanceId(node, service + instances.size()),
                service,
                address,
                port,
                List.of(tags),
                Collections.emptySortedMap(),
                Collections.emptySortedMap(),
                10,
                2,
                false);
        String host = address.isEmpty() ? nodes.get(node).address() : address;
        instances.add(new ServiceInstance(instance, host, InstanceState.UP, health, 0, false));
    }

    /// Adds a node with one instance of a service, both with the same name.
    ///
    /// @param address that of the instance; if it is empty, the node gets the tagged addresses
    public void addTagged(String name, String nodeAddress, String address, Map<String, String> tagged) {
        var none = Collections.<String, String>emptySortedMap();
        nodes.put(name, new Node(name, "", nodeAddress, address.isEmpty() ? new TreeMap<>(tagged) : none, none));
        var own = new TreeMap<String, TaggedAddress>();
        if (!address.isEmpty()) {
            tagged.forEach((tag, each) -> own.put(tag, new TaggedAddress(each, 80)));
        }
        var instance = new Instance(new InstanceId(name, name), name, address, 80, List.of(), none, own, 1, 1, false);
        String host = address.isEmpty() ? nodeAddress : address;
        instances.add(new ServiceInstance(instance, host, InstanceState.UP, Health.PASSING, 0, false));
    }

    @Override
    public boolean isReadable() {
        return isReadable;
    }

    @Override
    public List<ServiceInstance> instances(String service) {
        return instances.stream()
                .filter(each -> each.definition().service().equalsIgnoreCase(service))
                .toList();
    }

    @Override
    public QueryResult query(String name) {
        return name.equals("a.b") ? new QueryResult(instances("web"), "dc2", 7) : null;
    }

    @Override
    public Node node(String name) {
        return nodes.get(name);
    }

    @Override
    public List<String> nodesAt(InetAddress address) {
        return nodes.values().stream()
                .filter(node -> address.equals(DnsResponder.address(node.address())))
                .map(Node::name)
                .toList();
    }

    @Override
    public List<InetAddress> servers() {
        return List.of(InetAddress.ofLiteral("10.0.0.250"));
    }
}
