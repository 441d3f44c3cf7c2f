package io.althing.feature.registry.service.healthcheck;

import io.althing.platform.TargetNetworks;
import java.io.IOException;
import java.net.InetAddress;

/// The networks that health checks may connect to, for protocols that add checks by themselves.
public record CheckNetworks(TargetNetworks networks) {
    /// Returns whether the host is an allowed IP address. A name could resolve to a forbidden one.
    public boolean allows(String host) {
        try {
            networks.checkWithoutLookup(InetAddress.ofLiteral(host).getHostAddress());
            return true;
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }
}
