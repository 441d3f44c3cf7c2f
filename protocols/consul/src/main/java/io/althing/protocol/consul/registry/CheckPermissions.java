package io.althing.protocol.consul.registry;

import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.store.auth.Caller;
import io.althing.store.data.KeyRange;
import java.util.List;

/// An agent sends the request of a check from its own machine, and the registry shows the response. So the
/// permission for a service is not enough to give an agent a check: the caller needs that for the agent's node,
/// or the agent itself must pass the request on.
public final class CheckPermissions {
    private CheckPermissions() {}

    /// Goes on if the caller may give the checks among these operations to their agents; otherwise this responds.
    public static void require(ApiCall call, List<RegistryOperation> operations, Runnable next) {
        List<String> nodes = operations.stream()
                .map(each -> each instanceof RegistryOperation.PutCheck(var check, var _) ? agentOf(check) : "")
                .filter(node -> !node.isEmpty() && !mayWrite(call, call.caller(), node))
                .toList();
        if (nodes.isEmpty()) {
            next.run();
            return;
        }
        call.findAgent(agent -> {
            for (String node : nodes) {
                if (!mayWrite(call, agent, node)) {
                    throw new ApiException(
                            403,
                            "Permission denied: register this check at the agent of the node, whose --token needs"
                                    + " WRITE for " + RegistryView.nodeName(node));
                }
            }
            next.run();
        });
    }

    /// Returns the node whose agent sends something for a check; empty for none.
    private static String agentOf(Check check) {
        return check.definition().kind() == CheckKind.TTL
                ? ""
                : check.definition().agent();
    }

    private static boolean mayWrite(ApiCall call, Caller caller, String node) {
        var authorizer = call.environment().member().store().authorizer();
        return authorizer.checkWrite(caller, KeyRange.single(RegistryView.nodeName(node))) == null;
    }
}
