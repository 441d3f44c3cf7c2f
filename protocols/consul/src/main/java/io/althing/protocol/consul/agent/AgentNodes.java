package io.althing.protocol.consul.agent;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.node.Member;
import io.althing.node.Member.MemberView;
import io.althing.protocol.consul.http.ApiCall;
import java.util.List;
import java.util.function.BiConsumer;

/// Finds the check that a client reports. Ids belong to the node of one member, as they belong to one
/// agent in Consul. Only while a member is down do the others accept reports for its checks, so that
/// the instances of its clients stay healthy.
final class AgentNodes {
    private AgentNodes() {}

    /// @param next takes the current registry and the check with this name, which may not exist
    static void findReportedCheck(ApiCall call, String name, BiConsumer<RegistryView, CheckId> next) {
        var own = new CheckId(call.agentNode(), name);
        call.read(store -> {
            var view = new RegistryView(store.keys(RegistryModule.NUMBER));
            if (view.check(own) != null || !call.otherAgent().isEmpty() || name.equals(MemberCheck.NAME)) {
                next.accept(view, own);
                return;
            }
            Member member = call.environment().member();
            member.health(health -> call.read(later -> {
                var current = new RegistryView(later.keys(RegistryModule.NUMBER));
                List<CheckId> orphans = member.members().stream()
                        .filter(other -> !health.isAlive(other.id()))
                        .map(MemberView::name)
                        .map(node -> new CheckId(node, name))
                        .filter(id -> current.check(id) != null)
                        .toList();
                next.accept(current, orphans.size() == 1 ? orphans.getFirst() : own);
            }));
        });
    }
}
