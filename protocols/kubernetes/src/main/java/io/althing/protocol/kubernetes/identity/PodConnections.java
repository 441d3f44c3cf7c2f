package io.althing.protocol.kubernetes.identity;

import io.althing.feature.kubernetes.object.PodHeaders;
import io.althing.node.environment.Peer;
import io.althing.platform.ProtocolContext;
import io.althing.platform.address.Addresses;
import io.althing.platform.endpoint.OwnPorts;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.netty.util.AttributeKey;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Remembers which connections come from pods, as described in [PodHeaders]. Its methods may block.
public record PodConnections(ProtocolContext context) {
    private static final AttributeKey<String> ACCOUNT = AttributeKey.valueOf(PodConnections.class, "account");

    /// Returns the account that a node has announced for the connection of a request, or null if
    /// the connection does not come from a pod.
    static @Nullable String accountOf(KubernetesCall call) {
        return call.connectionAttribute(ACCOUNT).get();
    }

    /// Responds to a request if it is an announcement. Only the first announcement on a connection
    /// counts, because any later one comes from the pod itself.
    ///
    /// @return whether the request has got its response
    public boolean serveAnnouncement(KubernetesCall call) {
        String account = call.headers().get(PodHeaders.ACCOUNT);
        if (account == null || call.connectionAttribute(ACCOUNT).setIfAbsent(account) != null) {
            return false;
        }
        if (!context.member().store().auth().isEnabled()) {
            call.setResponseHeader(PodHeaders.OPEN_HOSTS, String.join(",", memberHosts(call)));
        }
        call.respond(204, "");
        return true;
    }

    /// Returns the hosts at which this member listens, and those that all members advertise to any
    /// network. The latter include a load balancer that `--advertise` names.
    private Set<String> memberHosts(KubernetesCall call) {
        Set<String> hosts = new TreeSet<>();
        for (InetSocketAddress each : context.find(OwnPorts.class).orElseThrow().allAddresses()) {
            InetAddress address = new InetSocketAddress(each.getHostString(), 0).getAddress();
            hosts.addAll(
                    address == null || address.isAnyLocalAddress()
                            ? addressesOfMachine()
                            : List.of(address.getHostAddress()));
        }
        context.member().members().stream()
                .flatMap(member -> Stream.concat(member.peerUrls().stream(), member.clientUrls().stream()))
                .forEach(url -> {
                    if (Peer.Endpoint.of(url).address() instanceof InetSocketAddress tcp) {
                        hosts.add(tcp.getHostString());
                    }
                });
        Addresses.of(context).all(call.route()).forEach(each -> hosts.add(each.host()));
        return hosts;
    }

    private static List<String> addressesOfMachine() {
        try {
            // Pods cannot reach link-local addresses, and their scopes mean nothing on another machine.
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(each -> !each.isLinkLocalAddress())
                    .map(each -> each.getHostAddress().replaceFirst("%.*", ""))
                    .toList();
        } catch (SocketException e) {
            throw new UncheckedIOException(e);
        }
    }
}
