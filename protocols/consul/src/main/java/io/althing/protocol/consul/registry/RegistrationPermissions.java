package io.althing.protocol.consul.registry;

import io.althing.feature.registry.service.RegistrationRules;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.TreeSet;

/// Checks the [RegistrationRules], and who may give an agent a check: the agent sends its request from its own
/// machine, and the registry shows the response. For both, the caller needs the permission for the node, or the
/// agent of that node must pass the request on.
public final class RegistrationPermissions {
    private RegistrationPermissions() {}

    /// Goes on if the caller may register the instances and checks among these operations; otherwise this
    /// responds or throws the error. To be called after a linearizable read.
    public static void require(ApiCall call, List<RegistryOperation> operations, Runnable next) {
        var view = RegistryLocation.LOCAL.view(call.environment().member().store());
        var nodes = new TreeSet<String>();
        for (RegistryOperation operation : operations) {
            if (operation instanceof RegistryOperation.PutInstance(var instance, var _, var _, var _)) {
                RegistrationRules.destinationKeys(instance).forEach(key -> requireDestination(call, key));
                if (RegistrationRules.needsNode(instance, view)) {
                    nodes.add(instance.id().node());
                }
            } else if (operation instanceof RegistryOperation.PutCheck(var check, var _)) {
                nodes.add(agentOf(check));
            }
        }
        nodes.removeIf(node -> node.isEmpty() || call.mayWrite(call.caller(), RegistryView.nodeName(node)));
        if (nodes.isEmpty()) {
            next.run();
            return;
        }
        // A caller without the permission for the service must not learn which instances exist.
        RegistryProposer.checkPermission(call, new RegistryRequest(operations));
        call.findAgent(agent -> {
            for (String node : nodes) {
                // An agent may write other nodes only to record their failure.
                if (!node.equals(call.otherAgent()) || !call.mayWrite(agent, RegistryView.nodeName(node))) {
                    throw new ApiException(
                            403,
                            "Permission denied: this needs WRITE for " + RegistryView.nodeName(node)
                                    + ", or register it at the agent of the node, whose --token has that");
                }
            }
            next.run();
        });
    }

    private static void requireDestination(ApiCall call, Bytes key) {
        if (!call.mayWrite(call.caller(), key)) {
            throw new ApiException(403, "Permission denied: a proxy needs WRITE for its destination, " + key);
        }
    }

    /// Returns the node whose agent sends something for a check; empty for none.
    private static String agentOf(Check check) {
        return check.definition().kind() == CheckKind.TTL
                ? ""
                : check.definition().agent();
    }
}
