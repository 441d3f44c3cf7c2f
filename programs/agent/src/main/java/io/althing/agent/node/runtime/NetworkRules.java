package io.althing.agent.node.runtime;

import java.net.InetAddress;
import java.util.Map;
import java.util.Set;

/// Decides which connections the containers of a node may open. The router of the pods, the proxy
/// for Services and the tunnel to the API all follow these rules.
///
/// @param pods the pods of this node that have their own address
/// @param teams the names of all teams
/// @param shared the addresses that all teams may connect to, although they are those of a team
/// @param closed the addresses that no container may connect to
public record NetworkRules(Map<InetAddress, Pod> pods, Set<String> teams, Set<Shared> shared, Set<InetAddress> closed) {
    public static final NetworkRules NONE = new NetworkRules(Map.of(), Set.of(), Set.of(), Set.of());

    /// @param account the name of the pod's service account
    public record Pod(String namespace, String account) {}

    /// The cluster address of a shared Service, or an endpoint of a shared headless Service.
    ///
    /// @param namespace the namespace of the Service. An endpoint is shared only if its pod has this
    ///     namespace too, because a team can write any address into its EndpointSlices
    public record Shared(String namespace, InetAddress address) {}

    /// Returns the team that owns a namespace, or the empty string if none of the teams does.
    public static String teamOf(String namespace, Set<String> teams) {
        String first = namespace.split("-", 2)[0];
        return teams.contains(first) ? first : "";
    }

    /// Returns whether two namespaces belong to two different teams.
    public static boolean areApart(String namespace, String other, Set<String> teams) {
        String first = teamOf(namespace, teams);
        String second = teamOf(other, teams);
        return !first.isEmpty() && !second.isEmpty() && !first.equals(second);
    }

    public boolean isShared(String namespace, InetAddress address) {
        return shared.contains(new Shared(namespace, address));
    }

    /// Returns whether a Service may pass the connection of a client on to a backend. The backend
    /// must never be a pod of another team than the Service.
    ///
    /// @param namespace the namespace of the Service
    /// @param service the address to which the client has connected
    public boolean allowsProxying(InetAddress client, String namespace, InetAddress service, InetAddress backend) {
        return (!isOfOtherTeam(client, namespace) || isShared(namespace, service))
                && !isOfOtherTeam(backend, namespace)
                && !(pods.containsKey(client) && closed.contains(backend));
    }

    private boolean isOfOtherTeam(InetAddress address, String namespace) {
        return pods.get(address) instanceof Pod pod && areApart(pod.namespace, namespace, teams);
    }
}
