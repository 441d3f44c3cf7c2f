package io.althing.platform.address;

import io.althing.platform.TargetNetworks;
import io.althing.platform.endpoint.ClientRoute;
import java.net.InetAddress;
import java.util.Set;

/// Describes a container's network, to recognise the clients that come through published ports.
///
/// @param hostSources the addresses from which the host's own programs seem to connect
/// @param subnets the networks of the container's interfaces, which its siblings share
public record ContainerNetwork(Set<InetAddress> hostSources, TargetNetworks subnets) {
    public static final ContainerNetwork NONE = new ContainerNetwork(Set.of(), TargetNetworks.NONE);

    public ContainerNetwork {
        hostSources = Set.copyOf(hostSources);
    }

    /// Returns whether a client is on the container's host. Docker forwards its connections from
    /// the gateway, and Podman without root from the container's own address.
    boolean isOnHost(ClientRoute route) {
        return route.isRemote()
                && (hostSources.contains(route.client())
                        || route.local() != null && route.local().getAddress().equals(route.client()));
    }

    /// Returns whether a client is on another machine. Docker keeps the address of such a client.
    boolean isOutside(ClientRoute route) {
        return route.client() != null && route.isRemote() && !subnets.contains(route.client());
    }
}
