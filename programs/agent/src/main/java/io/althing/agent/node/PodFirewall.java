package io.althing.agent.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.agent.node.api.NodeApi;
import io.althing.agent.node.api.PodAnnouncement;
import io.althing.agent.node.proxy.ServiceNames;
import io.althing.agent.node.runtime.NetworkRules;
import io.althing.agent.node.runtime.PodNetwork;
import io.althing.feature.kubernetes.object.Metadata;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Keeps the [NetworkRules] of a node's containers up to date. Thread-safe.
///
/// While authentication is off, every port of a member gives a client all rights, and a member cannot
/// tell a pod from any other program of the pod's machine. So the machines of the members are closed
/// to containers then, and the tunnel to the API is their only way to the cluster.
final class PodFirewall {
    private record Placed(InetAddress address, NetworkRules.Pod pod) {}

    private final @Nullable PodNetwork network;
    private final NodeApi api;
    private final NamespaceTeams teams;

    @GuardedBy("this")
    private final Map<String, Placed> podsByUid = new HashMap<>();

    /// The addresses to close, by the member that has reported them. The last report of a member
    /// stays while that member is unreachable.
    @GuardedBy("this")
    private final Map<URI, Set<InetAddress>> closed = new HashMap<>();

    @GuardedBy("this")
    private Set<NetworkRules.Shared> shared = Set.of();

    /// @param network null if pods use the network of the machine, which this class cannot restrict
    PodFirewall(@Nullable PodNetwork network, NodeApi api, NamespaceTeams teams) {
        this.network = network;
        this.api = api;
        this.teams = teams;
    }

    /// Applies the rules for a new pod. Call it before the first container of the pod starts.
    synchronized void add(JsonNode pod, InetAddress address) throws IOException {
        if (network == null || pod.at("/spec/hostNetwork").asBoolean()) {
            return;
        } else if (closed.isEmpty()) {
            throw new IOException("no member has reported yet whether authentication is on. The node tries again");
        }
        String account = pod.at("/spec/serviceAccountName").asText("default");
        podsByUid.put(Metadata.uid(pod), new Placed(address, new NetworkRules.Pod(Metadata.namespace(pod), account)));
        enforce();
    }

    /// Forgets a pod. Its rules end with the next change, and so before another pod has its address.
    synchronized void remove(JsonNode pod) {
        podsByUid.remove(Metadata.uid(pod));
    }

    /// Opens a team's Service to all teams while an `ExternalName` Service outside of teams names it.
    ///
    /// @param names the addresses of all Services
    synchronized void share(List<ServiceNames.Entry> names, Collection<ObjectNode> services) throws IOException {
        Set<String> targets = services.stream()
                .filter(each -> each.at("/spec/type").asText().equals("ExternalName"))
                .filter(each -> NetworkRules.teamOf(Metadata.namespace(each), teams.names())
                        .isEmpty())
                .map(each -> each.at("/spec/externalName").asText().replaceFirst("\\.$", ""))
                .collect(Collectors.toSet());
        shared = names.stream()
                .filter(each -> targets.contains(each.name() + "." + each.namespace() + ".svc.cluster.local"))
                .map(each -> new NetworkRules.Shared(each.namespace(), each.address()))
                .collect(Collectors.toUnmodifiableSet());
        enforce();
    }

    /// Asks a member which addresses must be closed, and applies them with the current teams. Call it
    /// every few seconds for each member.
    void refresh(URI member) throws IOException {
        PodAnnouncement response = api.openness(member);
        List<String> hosts = new ArrayList<>(response.openHosts());
        if (response.isOpen()) {
            hosts.add(member.getHost());
        }
        Set<InetAddress> addresses = new HashSet<>();
        for (String host : hosts) {
            try {
                addresses.addAll(List.of(InetAddress.getAllByName(host)));
            } catch (UnknownHostException _) {
                // The name of a member that is down may not resolve. A running member reports its own addresses.
            }
        }
        synchronized (this) {
            closed.put(member, addresses);
            enforce();
        }
    }

    @GuardedBy("this")
    private void enforce() throws IOException {
        Map<InetAddress, NetworkRules.Pod> pods = new HashMap<>();
        podsByUid.values().forEach(each -> pods.put(each.address, each.pod));
        Set<InetAddress> addresses = new HashSet<>();
        closed.values().forEach(addresses::addAll);
        if (network != null) {
            network.enforce(new NetworkRules(Map.copyOf(pods), teams.names(), shared, Set.copyOf(addresses)));
        }
    }
}
