package io.althing.protocol.consul.status;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.format.json.JsonTrees;
import io.althing.node.Member;
import io.althing.node.Member.MemberView;
import io.althing.platform.address.Addresses;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiRoute;
import java.net.URI;
import java.util.List;

/// The routes of `/v1/status`, which return the addresses of the leader and of the voting members.
public final class StatusRoutes {
    private StatusRoutes() {}

    public static List<ApiRoute> all() {
        return List.of(
                ApiRoute.ofPublic("/v1/status/leader", StatusRoutes::leader),
                ApiRoute.ofPublic("/v1/status/peers", StatusRoutes::peers));
    }

    /// Responds with the leader's address. It reports no leader until this member's node is
    /// registered, because clients start using a server as soon as it names a leader.
    private static void leader(ApiCall call) {
        Member member = call.member();
        String node = call.environment().agentNode();
        call.lookUp(
                () -> new RegistryView(member.store().keys(RegistryModule.NUMBER)).node(node) != null,
                isReady -> leader(call, isReady));
    }

    private static void leader(ApiCall call, boolean isReady) {
        Member member = call.member();
        long leader = member.status().leaderId();
        String address = member.members().stream()
                .filter(each -> isReady && each.id() == leader)
                .map(StatusRoutes::address)
                .findFirst()
                .orElse("");
        call.respond(JsonTrees.of(address));
    }

    private static void peers(ApiCall call) {
        var peers = JsonTrees.array();
        call.member().members().stream()
                .filter(member -> !member.isLearner())
                .map(StatusRoutes::address)
                .forEach(peers::add);
        call.respond(peers);
    }

    /// Returns the host and port at which other members reach this member, or an empty string if it
    /// has no peer URL.
    static String address(MemberView member) {
        return member.peerUrls().isEmpty()
                ? ""
                : URI.create(Addresses.nodeUrls(member).getFirst()).getAuthority();
    }
}
