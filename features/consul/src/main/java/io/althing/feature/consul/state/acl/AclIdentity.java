package io.althing.feature.consul.state.acl;

import io.althing.feature.consul.state.acl.AclRule.Disposition;
import java.util.List;

/// The usual permissions of a service, or of the agent of a node.
///
/// @param isInForce whether `datacenters` is empty or has this one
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
