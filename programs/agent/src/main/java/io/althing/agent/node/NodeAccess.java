package io.althing.agent.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.api.NodeApi;
import io.althing.agent.node.dns.ClusterRecords;
import io.althing.agent.node.dns.PodDns;
import io.althing.agent.node.pod.ClusterAccess;
import io.althing.agent.node.proxy.ApiTunnel;
import io.althing.agent.node.proxy.ServiceNames;
import io.althing.agent.node.proxy.ServiceProxy;
import io.althing.agent.node.runtime.NetworkRules;
import io.althing.agent.node.runtime.PodNetwork;
import io.althing.feature.kubernetes.object.Metadata;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Implements [ClusterAccess] with the parts of an agent.
record NodeAccess(
        String obstacleToViews,
        NodeApi api,
        ApiTunnel tunnel,
        PodNames names,
        @Nullable PodDns dns,
        PodFirewall firewall,
        NodeVolumes volumes)
        implements ClusterAccess {
    @Override
    public void learnTeamOf(String namespace) throws IOException {
        names.teams.reload(namespace);
    }

    @Override
    public boolean belongsToTeam(String namespace) {
        return !NetworkRules.teamOf(namespace, names.teams.names()).isEmpty();
    }

    @Override
    public void confine(JsonNode pod, InetAddress address) throws IOException {
        firewall.add(pod, address);
    }

    @Override
    public Path hostsOf(JsonNode pod, InetAddress address) throws IOException {
        return names.add(pod, address);
    }

    @Override
    public void release(JsonNode pod) {
        names.remove(pod);
        firewall.remove(pod);
    }

    @Override
    public InetSocketAddress apiAddress() {
        return tunnel.address();
    }

    @Override
    public String apiCertificate() {
        return tunnel.certificate();
    }

    @Override
    public String token(JsonNode pod, String audience, long lifeSeconds) throws IOException {
        return api.token(pod, audience, lifeSeconds);
    }

    @Override
    public ClaimedFolder folderOf(String namespace, String claim, @Nullable Integer group) throws IOException {
        return volumes.folderOf(namespace, claim, group);
    }

    /// Writes the names of the Services, and that of the API if clients can use it without a port.
    /// The firewall changes first, so that the name of a shared Service works as soon as it resolves.
    void updateNames(ServiceProxy proxy, Collection<ObjectNode> services) throws IOException {
        List<ServiceNames.Entry> ofServices = proxy.names();
        List<ServiceNames.Entry> all = new ArrayList<>(ofServices);
        if (apiAddress().getPort() == ApiTunnel.HTTPS_PORT) {
            all.removeIf(
                    each -> each.namespace().equals("default") && each.name().equals("kubernetes"));
            all.add(new ServiceNames.Entry("default", "kubernetes", apiAddress().getAddress()));
        }
        names.teams.refresh(services.stream().map(Metadata::namespace).toList());
        firewall.share(ofServices, services);
        List<ServiceNames.Entry> addresses = new ArrayList<>(names.update(all, services));
        if (dns != null) {
            // Charts pass this name to nginx as its resolver.
            addresses.removeIf(each ->
                    each.namespace().equals("kube-system") && each.name().equals("kube-dns"));
            addresses.add(new ServiceNames.Entry("kube-system", "kube-dns", PodNetwork.NAME_SERVER));
            dns.update(new ClusterRecords(addresses, proxy.ports(), services));
        }
    }
}
