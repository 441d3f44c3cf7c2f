package io.althing.protocol.consul.status;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.registry.service.RegistrationRules;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.format.json.JsonTrees;
import io.althing.node.Member;
import io.althing.node.Member.MemberView;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiRoute;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The routes of `/v1/operator`, with which monitoring and deployment tools inspect the cluster.
/// They are read-only; `althing ctl` changes the cluster.
public final class OperatorRoutes {
    private static final List<String> KINDS =
            List.of("api-gateway", "connect-proxy", "ingress-gateway", "mesh-gateway", "terminating-gateway");

    private static final Bytes PERMISSION = Bytes.utf8("operator");

    private OperatorRoutes() {}

    public static List<ApiRoute> all() {
        return List.of(
                route("/v1/operator/raft/configuration", OperatorRoutes::configuration),
                route("/v1/operator/autopilot/health", AutopilotReports::health),
                route("/v1/operator/autopilot/state", AutopilotReports::state),
                route("/v1/operator/autopilot/configuration", AutopilotReports::configuration),
                route("/v1/operator/usage", OperatorRoutes::usage),
                ApiRoute.refused(
                        "PUT",
                        "/v1/operator/autopilot/configuration",
                        "autopilot has no settings here: manage members with \"althing ctl member\""),
                ApiRoute.refused(
                        "DELETE",
                        "/v1/operator/raft/peer",
                        "members are not removed through this API: use \"althing ctl member remove\""));
    }

    private static ApiRoute route(String path, Consumer<ApiCall> handler) {
        return ApiRoute.get(path, call -> {
            call.requireRead(PERMISSION);
            handler.accept(call);
        });
    }

    private static void configuration(ApiCall call) {
        Member member = call.member();
        var status = member.status();
        var servers = JsonTrees.array();
        for (MemberView each : member.members()) {
            servers.add(server(each, status.leaderId()));
        }
        var configuration = JsonTrees.object();
        configuration.set("Servers", servers);
        configuration.put("Index", status.appliedIndex());
        call.respond(configuration);
    }

    static ObjectNode server(MemberView member, long leader) {
        return JsonTrees.object()
                .put("ID", Long.toHexString(member.id()))
                .put("Node", member.name())
                .put("Name", member.name())
                .put("Address", StatusRoutes.address(member))
                .put("Leader", member.id() == leader)
                .put("Voter", !member.isLearner())
                .put("ProtocolVersion", "3");
    }

    private static void usage(ApiCall call) {
        call.read(store -> {
            var view = new RegistryView(store.keys(RegistryModule.NUMBER));
            var byKind = new TreeMap<String, Integer>();
            KINDS.forEach(kind -> byKind.put(kind, 0));
            byKind.put("connect-native", 0);
            int instances = 0;
            int plain = 0;
            for (String service : view.services().keySet()) {
                for (Registered<ServiceInstance> instance : view.instances(service)) {
                    ObjectNode fields =
                            RegistrationRules.consulFields(instance.value().definition());
                    String kind = fields.has("Kind") ? fields.get("Kind").asText() : "";
                    boolean isNative = fields.get("Connect") instanceof ObjectNode connect && connect.has("Native");
                    byKind.computeIfPresent(isNative ? "connect-native" : kind, (_, count) -> count + 1);
                    instances++;
                    plain += kind.isEmpty() && !service.equals("consul") ? 1 : 0;
                }
            }
            var usage = JsonTrees.object()
                    .put("Nodes", view.nodes().size())
                    .put("Services", view.services().size())
                    .put("ServiceInstances", instances);
            usage.set("ConnectServiceInstances", JsonTrees.object(byKind));
            usage.put("BillableServiceInstances", plain);
            var response = JsonTrees.object();
            response.putObject("Usage").set(call.environment().datacenter(), usage);
            call.respond(response);
        });
    }
}
