package io.althing.protocol.consul.agent;

import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.format.json.JsonTrees;
import io.althing.node.Member;
import io.althing.node.Member.MemberView;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.registry.RegistryProposer;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// Finds the check or the instance that a client refers to by ID. An ID belongs to the node of one
/// member, just as it belongs to one agent in Consul. While a member is down, the other members
/// also accept its IDs, so that its clients can keep their instances healthy or remove them.
final class AgentNodes {
    private AgentNodes() {}

    /// Finds the check for which a client reports health.
    ///
    /// @param next receives the current registry and the ID of the check, which may not exist
    static void findReportedCheck(ApiCall call, String name, BiConsumer<RegistryView, CheckId> next) {
        var own = new CheckId(call.agentNode(), name);
        Predicate<RegistryView> isOwn = view -> view.check(own) != null || name.equals(MemberCheck.NAME);
        findFailedMembers(call, isOwn, (view, nodes) -> {
            List<CheckId> orphans = nodes.stream()
                    .map(node -> new CheckId(node, name))
                    .filter(id -> view.check(id) != null)
                    .toList();
            next.accept(view, orphans.size() == 1 ? orphans.getFirst() : own);
        });
    }

    /// Finds the instance that a client wants to remove or put into maintenance mode. An instance
    /// of a failed member is only chosen if it has the client's IP address. The ID alone is not
    /// enough: the client might be repeating the removal of its own instance with the same ID. On
    /// one machine an ID is unique, because Consul runs one agent per machine.
    ///
    /// @param next receives the current registry and the ID of the instance, which may not exist
    static void findInstance(ApiCall call, String name, BiConsumer<RegistryView, InstanceId> next) {
        var own = new InstanceId(call.agentNode(), name);
        Predicate<RegistryView> isOwn = view -> view.instance(own) != null || name.equals(MemberCheck.INSTANCE);
        findFailedMembers(call, isOwn, (view, nodes) -> {
            List<ServiceInstance> orphans = nodes.stream()
                    .map(node -> view.instance(new InstanceId(node, name)))
                    .filter(Objects::nonNull)
                    .map(Registered::value)
                    .toList();
            List<ServiceInstance> ofClient = orphans.stream()
                    .filter(orphan -> isMachineOfClient(call, orphan.host()))
                    .toList();
            if (orphans.isEmpty()) {
                next.accept(view, own);
            } else if (ofClient.size() == 1) {
                next.accept(view, ofClient.getFirst().definition().id());
            } else {
                throw notOfClient(call, orphans.getFirst().definition());
            }
        });
    }

    /// Returns whether the host is the client's IP address. A loopback address never matches,
    /// because all members of a cluster may run on the same machine.
    private static boolean isMachineOfClient(ApiCall call, String host) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        return address != null
                && !address.isLoopbackAddress()
                && address.equals(NetUtil.createInetAddressFromIpAddressString(call.clientAddress()));
    }

    private static ApiException notOfClient(ApiCall call, Instance orphan) {
        InstanceId id = orphan.id();
        RegistryProposer.checkPermission(
                call, RegistryRequest.of(new RegistryOperation.DeleteInstance(id, RegistryOperation.ANY)));
        var body = JsonTrees.object().put("Node", id.node()).put("ServiceID", id.name());
        return ApiException.notFound("Unknown service ID \"" + id.name() + "\" at this member. The member "
                + id.node() + ", which is down, has an instance with this ID, but it may be that of another client."
                + " To remove it, send PUT /v1/catalog/deregister with " + JsonTrees.write(body)
                + "; to take it out of service, use \"althing ctl services drain\"");
    }

    /// Finds the nodes of the members that are down, unless the request concerns the agent's own
    /// node.
    ///
    /// @param isOwn tests whether the requested check or instance is on the agent's own node
    /// @param next receives the current registry and the nodes. The list is empty if the request
    ///     concerns the agent's own node
    private static void findFailedMembers(
            ApiCall call, Predicate<RegistryView> isOwn, BiConsumer<RegistryView, List<String>> next) {
        call.read(store -> {
            var view = new RegistryView(store.keys(RegistryModule.NUMBER));
            if (isOwn.test(view) || !call.otherAgent().isEmpty()) {
                next.accept(view, List.of());
                return;
            }
            Member member = call.member();
            member.health(health -> call.read(later -> next.accept(
                    new RegistryView(later.keys(RegistryModule.NUMBER)),
                    member.members().stream()
                            .filter(other -> !health.isAlive(other.id()))
                            .map(MemberView::name)
                            .toList())));
        });
    }
}
