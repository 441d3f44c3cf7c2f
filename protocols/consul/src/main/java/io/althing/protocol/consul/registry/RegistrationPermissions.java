package io.althing.protocol.consul.registry;

import io.althing.feature.registry.service.RegistrationRules;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.platform.error.RequestException;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Checks the extra permissions that some registrations need. These are the [RegistrationRules],
/// and the right to make an agent run a check. That right is sensitive, because the agent sends the
/// check's request from its own machine and the registry shows the response.
///
/// Where a registration needs the node's permission, either the caller must have it, or the node's
/// own agent must have forwarded the request.
public final class RegistrationPermissions {
    private RegistrationPermissions() {}

    /// Runs `next` if the caller may register the instances and checks in these operations.
    /// Otherwise it responds with an error or throws one. Call this after a linearizable read.
    public static void require(ApiCall call, List<RegistryOperation> operations, Runnable next) {
        var view = RegistryLocation.LOCAL.view(call.member().store());
        var teams = call.member().store().auth().teams();
        Predicate<Bytes> mayWrite = key -> call.mayWrite(call.caller(), key);
        try {
            RegistrationRules.checkIds(teams, call.caller(), mayWrite, operations, view);
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest(String.valueOf(e.getMessage()));
        } catch (RequestException _) {
            throw ApiException.permissionDenied();
        }
        var nodes = new TreeSet<String>();
        for (RegistryOperation operation : operations) {
            if (operation instanceof RegistryOperation.PutInstance(var instance, var _, var _, var _)) {
                RegistrationRules.destinationKeys(instance).forEach(key -> requireDestination(call, key));
                if (RegistrationRules.needsNode(instance, mayWrite, view)) {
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
        // Check the ordinary permission first: a caller without it must not learn which instances exist.
        RegistryProposer.checkPermission(call, new RegistryRequest(operations));
        call.findAgent(agent -> {
            for (String node : nodes) {
                // An agent's token counts only for the agent's own node. It may also write other nodes, but that is
                // meant only for reporting that they have failed.
                if (!node.equals(call.otherAgent()) || !call.mayWrite(agent, RegistryView.nodeName(node))) {
                    // Which of the checks refuses a request depends on whether the node exists. So a team gets
                    // the same text from all of them.
                    if (call.permissions().isInTeam()) {
                        throw ApiException.permissionDenied();
                    }
                    throw new ApiException(
                            403,
                            "Permission denied: this needs WRITE for " + RegistryView.nodeName(node)
                                    + ". Or register at the node's agent, whose --token must have it");
                }
            }
            next.run();
        });
    }

    /// Passes to `next` the node whose agent has forwarded a team's request, or an empty string if
    /// there is none. Any client can claim to be an agent, so the agent's token must allow writing
    /// that node.
    public static void findAgentNode(ApiCall call, Consumer<String> next) {
        String node = call.otherAgent();
        if (node.isEmpty() || !call.permissions().isInTeam()) {
            next.accept("");
        } else {
            call.findAgent(agent -> next.accept(call.mayWrite(agent, RegistryView.nodeName(node)) ? node : ""));
        }
    }

    /// Refuses a team's request that refers to a node or check of others, whether or not that
    /// exists.
    ///
    /// @param agentNode the result of [#findAgentNode]
    public static void refuseForeign(
            ApiCall call, RegistryView view, String node, String agentNode, List<String> checks) {
        var teams = call.member().store().auth().teams();
        var permissions = call.permissions();
        if (RegistrationRules.mayBeForeign(
                teams, call.caller(), key -> !permissions.hides(key), view, node, node.equals(agentNode), checks)) {
            throw ApiException.permissionDenied();
        }
    }

    private static void requireDestination(ApiCall call, Bytes key) {
        if (!call.mayWrite(call.caller(), key)) {
            throw new ApiException(403, "Permission denied: a proxy needs WRITE for its destination, " + key);
        }
    }

    /// Returns the node whose agent actively runs the check, or an empty string if no agent does.
    private static String agentOf(Check check) {
        return check.definition().kind() == CheckKind.TTL
                ? ""
                : check.definition().agent();
    }
}
