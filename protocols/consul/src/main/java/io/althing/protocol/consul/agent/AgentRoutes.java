package io.althing.protocol.consul.agent;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.format.json.JsonTrees;
import io.althing.node.ClusterHealth;
import io.althing.node.Member;
import io.althing.node.Member.MemberView;
import io.althing.platform.address.Addresses;
import io.althing.platform.settings.GoDuration;
import io.althing.platform.settings.ListenUrl;
import io.althing.protocol.consul.filter.Filter;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.ApiRoute;
import io.althing.protocol.consul.metrics.MemberReadings;
import io.althing.raft.RaftRole;
import io.althing.store.data.Bytes;
import java.net.URI;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The routes of `/v1/agent`, which Consul's clients call on their local agent. Each member acts as
/// an agent, and its node has the member's name.
public final class AgentRoutes {
    /// The Consul version that this API reports. Clients use it to find out which routes are
    /// available.
    public static final String API_VERSION = "1.22.0";

    private static final int STATUS_ALIVE = 1;
    private static final int STATUS_FAILED = 4;

    private AgentRoutes() {}

    public static List<ApiRoute> all() {
        var readings = new MemberReadings();
        var own = List.of(
                aboutAgent("/v1/agent/self", call -> call.onReader(() -> self(call))),
                ApiRoute.ofPublic("/v1/agent/version", AgentRoutes::version),
                aboutAgent("/v1/agent/host", AgentRoutes::host),
                aboutAgent("/v1/agent/metrics", call -> readings.respond(call, ListenUrl.localHostName())),
                ApiRoute.filtered("/v1/agent/members", AgentRoutes::members),
                ApiRoute.put("/v1/agent/join/{*}", AgentRoutes::join),
                ApiRoute.put("/v1/agent/force-leave/{*}", AgentRoutes::forceLeave),
                ApiRoute.refused(
                        "PUT",
                        "/v1/agent/leave",
                        "a member does not leave its cluster through this API: use \"althing ctl member remove\""),
                ApiRoute.put("/v1/agent/reload", AgentRoutes::reload),
                ApiRoute.refused(
                        "PUT", "/v1/agent/token/{}", "a member stores no agent tokens: send a token with each request"),
                ApiRoute.ofPublic("/v1/agent/connect/{*}", AgentRoutes::connect),
                ApiRoute.ofPublic("/v1/connect/{*}", AgentRoutes::connect));
        return Stream.of(own, AgentServices.routes(), AgentChecks.routes())
                .flatMap(List::stream)
                .toList();
    }

    /// Returns a route that describes this member. It requires read permission for `agent/NODE`.
    private static ApiRoute aboutAgent(String path, Consumer<ApiCall> handler) {
        return ApiRoute.get(path, call -> {
            call.requireRead(Bytes.utf8("agent/" + call.environment().agentNode()));
            handler.accept(call);
        });
    }

    /// Checks the permission to reload, and then responds with the status 501. An agent forwards
    /// its reload requests here only for this check, and reloads its files when it gets 501.
    private static void reload(ApiCall call) {
        if (!call.mayWrite(call.caller(), Bytes.utf8("agent/" + call.agentNode()))) {
            throw ApiException.permissionDenied();
        }
        throw new ApiException(
                501, "a member cannot reload its configuration: restart it. Only agents with --config-dir can reload");
    }

    private static void self(ApiCall call) {
        var member = call.member();
        var status = member.status();
        MemberView view = member.members().stream()
                .filter(each -> each.id() == status.memberId())
                .findFirst()
                .orElseThrow(() -> new ApiException(500, "this member has not joined its cluster yet"));
        var node = new RegistryView(member.store().keys(RegistryModule.NUMBER)).node(status.name());
        var self = JsonTrees.object();
        self.putObject("Config")
                .put("Datacenter", call.environment().datacenter())
                .put("PrimaryDatacenter", call.environment().datacenter())
                .put("NodeName", status.name())
                .put("NodeID", node == null ? "" : node.value().id())
                .put("Server", true)
                .put("Revision", "althing")
                .put("Version", API_VERSION);
        self.putObject("DebugConfig")
                .put("SerfAdvertiseAddrLAN", "tcp://" + address(view))
                .put("SerfAdvertiseAddrWAN", "tcp://" + address(view));

        self.set("Member", member(call, view, true));
        self.set("Meta", JsonTrees.object());
        self.set("Stats", stats(member));
        call.respond(self);
    }

    /// Returns the statistics that `consul info` prints. Scripts use them to find the leader.
    private static ObjectNode stats(Member member) {
        var status = member.status();
        var stats = JsonTrees.object();
        var consul = stats.putObject("consul")
                .put("server", "true")
                .put("leader", Boolean.toString(status.role() == RaftRole.LEADER));
        member.members().stream()
                .filter(each -> each.id() == status.leaderId())
                .forEach(leader -> consul.put("leader_addr", address(leader)));
        var raft = stats.putObject("raft");
        String follower = status.role() == RaftRole.FOLLOWER || status.isLearner() ? "Follower" : "Candidate";
        raft.put("state", status.role() == RaftRole.LEADER ? "Leader" : follower);
        raft.put("term", Long.toString(status.term()));
        raft.put("last_log_index", Long.toString(status.lastIndex()));
        raft.put("commit_index", Long.toString(status.commitIndex()));
        raft.put("applied_index", Long.toString(status.appliedIndex()));
        raft.put("last_contact", GoDuration.format(member.sinceLeaderContact()));
        return stats;
    }

    private static String address(MemberView member) {
        return member.peerUrls().isEmpty()
                ? "127.0.0.1:0"
                : URI.create(Addresses.nodeUrls(member).getFirst()).getAuthority();
    }

    private static ObjectNode member(ApiCall call, MemberView member, boolean isAlive) {
        URI url = URI.create("tcp://" + address(member));
        var json = JsonTrees.object();
        // Consul appends the data centre in the WAN member list. Without it, Prometheus' exporter reports the
        // cluster as down.
        String suffix =
                call.parameter("wan").isEmpty() ? "" : "." + call.environment().datacenter();
        json.put("Name", member.name() + suffix);
        json.put("Addr", url.getHost());
        json.put("Port", url.getPort());
        // Nomad reads the version only if a colon and a build name follow it.
        json.putObject("Tags")
                .put("acls", call.member().store().auth().isEnabled() ? "1" : "0")
                .put("build", API_VERSION + ":althing")
                .put("dc", call.environment().datacenter())
                .put("role", "consul");
        json.put("Status", isAlive ? STATUS_ALIVE : STATUS_FAILED);
        for (String version : List.of("Protocol", "Delegate")) {
            json.put(version + "Min", 2);
            json.put(version + "Max", 5);
            json.put(version + "Cur", 2);
        }
        return json;
    }

    private static void members(ApiCall call) {
        call.member().health(health -> call.onReader(() -> members(call, health)));
    }

    private static void members(ApiCall call, ClusterHealth health) {
        var permissions = call.permissions();
        var visible = call.member().members().stream()
                .filter(member -> permissions.allows(RegistryView.nodeName(member.name())))
                .map(member -> member(call, member, health.isAlive(member.id())))
                .toList();
        call.respond(permissions.mark(call.json(Filter.of(call).apply(visible))));
    }

    private static void version(ApiCall call) {
        call.respond(JsonTrees.object()
                .put("SHA", "althing")
                .put("BuildDate", "")
                .put("HumanVersion", API_VERSION)
                .put("FIPS", ""));
    }

    private static void host(ApiCall call) {
        var os = JsonTrees.object()
                .put("hostname", ListenUrl.localHostName())
                .put("os", System.getProperty("os.name"))
                .put("kernelArch", System.getProperty("os.arch"));
        var host = JsonTrees.object();
        host.set("Host", os);
        host.put("CollectionTime", System.currentTimeMillis() * 1_000_000L);
        call.respond(host);
    }

    /// Accepts a join only for this member's own address, where it does nothing. Other addresses
    /// are rejected, because members do not join through this API.
    private static void join(ApiCall call) {
        var member = call.member();
        boolean isOwn = member.members().stream()
                .anyMatch(each ->
                        each.id() == member.status().memberId() && address(each).equals(call.part(0)));
        if (!isOwn) {
            throw new ApiException(
                    501,
                    "members do not join through this API: add one with \"althing ctl member add\","
                            + " or send this request to the agent that shall join other agents");
        }
        call.respondOk();
    }

    /// Accepts a forced leave only for the agent's own node, where it does nothing, as in Consul
    /// for a live agent. Other nodes are rejected.
    private static void forceLeave(ApiCall call) {
        if (!call.part(0).equals(call.agentNode())) {
            throw new ApiException(
                    501,
                    "nodes are not removed through this call: use \"althing ctl member remove\" for a"
                            + " member, and /v1/catalog/deregister for another node");
        }
        call.respondOk();
    }

    /// Responds with the error of a Consul agent whose service mesh is disabled.
    private static void connect(ApiCall call) {
        throw new ApiException(500, "Connect must be enabled in order to use this endpoint");
    }
}
