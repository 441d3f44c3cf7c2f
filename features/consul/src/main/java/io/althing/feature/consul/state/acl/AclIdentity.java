package io.althing.feature.consul.state.acl;

import io.althing.feature.consul.state.acl.AclRule.Disposition;
import java.util.List;

/// A service identity or node identity of Consul's ACLs. It grants the standard permissions that a
/// service, or the agent of a node, needs.
///
/// @param isInForce whether the identity applies here, which is when `datacenters` is empty or
///     contains this data centre
public record AclIdentity(boolean isNode, String name, List<String> datacenters, boolean isInForce) {
    List<AclRule> rules() {
        if (!isInForce) {
            return List.of();
        }
        var services = new AclRule("service/", true, Disposition.READ);
        return isNode
                ? List.of(new AclRule("node/" + name, false, Disposition.WRITE), services)
                : List.of(
                        new AclRule("service/" + name, false, Disposition.WRITE),
                        new AclRule("service/" + name + "-sidecar-proxy", false, Disposition.WRITE),
                        new AclRule("node/", true, Disposition.READ),
                        services);
    }
}
