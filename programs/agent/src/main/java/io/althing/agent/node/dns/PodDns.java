package io.althing.agent.node.dns;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.agent.DnsSockets;
import io.althing.agent.node.runtime.NetworkRules;
import io.althing.agent.node.runtime.PodNetwork;
import io.althing.agent.node.runtime.ResolverFile;
import io.althing.platform.TargetNetworks;
import io.althing.protocol.dns.answer.DnsResponder;
import io.althing.protocol.dns.answer.Recursors;
import io.althing.protocol.dns.answer.SourceLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The DNS server of a node's containers. It answers from the Services that the node has last seen,
/// so it keeps working while the cluster is unreachable. A pod does not see the Services of other
/// teams. Names outside of the cluster go to the resolvers of the machine. Thread-safe.
public final class PodDns implements AutoCloseable {
    private static final int PORT = 53;
    private static final TargetNetworks ALL_CLIENTS = TargetNetworks.parse("0.0.0.0/0");

    private final PodNetwork network;
    private final DnsSockets sockets;
    private volatile ClusterRecords records = new ClusterRecords(List.of(), List.of(), List.of());
    private volatile Recursors recursors = Recursors.NONE;

    @GuardedBy("this")
    private List<InetSocketAddress> servers = List.of();

    /// Starts the server in the network of the pods, which no other program can reach.
    public PodDns(PodNetwork network) throws IOException {
        this.network = network;
        var address = new InetSocketAddress(PodNetwork.NAME_SERVER, PORT);
        var pair = new DnsSockets.SocketPair(network.newDatagramSocket(), network.newServerSocket());
        pair.udp().bind(address);
        pair.tcp().bind(address);
        // A pod cannot forge its address, so the responses need no limit.
        this.sockets = new DnsSockets(
                pair, this::responderFor, () -> recursors, new SourceLimits(Integer.MAX_VALUE, 0, System.nanoTime()));
    }

    private DnsResponder responderFor(InetAddress client) {
        NetworkRules rules = network.rules();
        // A client that is no pod has come through a Service, which would hide its team.
        Predicate<String> isVisible = namespace -> rules.pods().get(client) instanceof NetworkRules.Pod pod
                && !NetworkRules.areApart(pod.namespace(), namespace, rules.teams());
        return DnsResponder.ofCluster((name, type) -> records.of(name, type, isVisible), ClusterRecords.TTL_SECONDS);
    }

    /// Replaces the records, and follows a change of the machine's resolvers. Call it every few seconds.
    public synchronized void update(ClusterRecords current) throws IOException {
        records = current;
        List<InetSocketAddress> found = ResolverFile.ofMachine().servers().stream()
                .flatMap(each -> Stream.ofNullable(DnsResponder.address(each)))
                .map(each -> new InetSocketAddress(each, PORT))
                .toList();
        if (!found.equals(servers)) {
            servers = found;
            recursors = responderFor(PodNetwork.NAME_SERVER).recursors(found, ALL_CLIENTS);
        }
    }

    @Override
    public void close() throws IOException {
        sockets.close();
    }
}
