package io.althing.protocol.consul.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.format.json.JsonTrees;
import io.althing.platform.activity.NameKind;
import io.althing.protocol.consul.filter.Filter;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.ApiResponse;
import io.althing.protocol.consul.http.ApiRoute;
import io.althing.protocol.consul.http.BlockingQuery;
import io.althing.protocol.consul.http.JsonFields;
import io.althing.protocol.consul.json.BodySchema;
import io.althing.protocol.consul.json.CheckJson;
import io.althing.protocol.consul.json.ServiceJson;
import io.althing.protocol.consul.registry.RegistryChanges;
import io.althing.protocol.consul.registry.RegistryProposer;
import io.althing.protocol.consul.registry.RegistryReader;
import io.althing.protocol.consul.registry.Scope;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The routes that list, register and deregister the service instances on the agent's node.
final class AgentServices {
    private AgentServices() {}

    static List<ApiRoute> routes() {
        return List.of(
                ApiRoute.filtered("/v1/agent/services", AgentServices::list),
                ApiRoute.filtered("/v1/agent/service/{*}", AgentServices::get),
                ApiRoute.put("/v1/agent/service/register", AgentServices::register),
                ApiRoute.put("/v1/agent/service/deregister/{*}", AgentServices::deregister),
                ApiRoute.put("/v1/agent/service/maintenance/{*}", AgentServices::setMaintenance),
                ApiRoute.filtered("/v1/agent/health/service/id/{*}", AgentServices::healthOfOne),
                ApiRoute.filtered("/v1/agent/health/service/name/{*}", AgentServices::healthOfAll));
    }

    private static List<Registered<ServiceInstance>> visible(ApiCall call, RegistryReader reader) {
        // The member's own instance is never listed, so it does not count as a filtered result.
        Predicate<String> isWanted = service -> service.equals(MemberCheck.INSTANCE) || reader.maySeeService(service);
        return reader.view().instancesOn(call.agentNode(), isWanted).stream()
                .filter(instance -> !id(instance).equals(MemberCheck.INSTANCE))
                .filter(instance ->
                        reader.maySeeService(instance.value().definition().service()))
                .toList();
    }

    private static String id(Registered<ServiceInstance> instance) {
        return instance.value().definition().id().name();
    }

    private static void list(ApiCall call) {
        Filter filter = Filter.of(call);
        RegistryReader.answer(call, Scope.node(call.agentNode()), reader -> {
            var services = JsonTrees.object();
            visible(call, reader).forEach(instance -> services.set(id(instance), describe(call, instance)));
            return filter.applyToValues(services);
        });
    }

    private static ObjectNode describe(ApiCall call, Registered<ServiceInstance> instance) {
        ObjectNode json = ServiceJson.of(instance.value().definition());
        json.put("Datacenter", call.environment().datacenter());
        return json;
    }

    /// Responds with one instance. Clients wait for changes of this result by its hash, not by an
    /// index.
    private static void get(ApiCall call) {
        String node = call.agentNode();
        var scope = Scope.node(node);
        call.answer(new BlockingQuery(
                RegistryModule.MACHINE,
                keys -> scope.range().apply(new RegistryView(keys)),
                keys -> scope.revision().applyAsLong(new RegistryView(keys)),
                keys -> {
                    var reader = new RegistryReader(call, new RegistryView(keys));
                    var instance = reader.view().instance(new InstanceId(node, call.part(0)));
                    if (instance == null
                            || !reader.maySeeService(
                                    instance.value().definition().service())) {
                        throw ApiException.notFound("unknown service ID: " + call.part(0));
                    }
                    ObjectNode json = describe(call, instance);
                    String hash = hash(json);
                    json.put("ContentHash", hash);
                    return call.json(json).with(ApiResponse.CONTENT_HASH, hash);
                },
                scope.showsRevision()));
    }

    private static String hash(ObjectNode json) {
        var hash = new CRC32C();
        hash.update(JsonTrees.write(json).getBytes(StandardCharsets.UTF_8));
        return String.format("%016x", hash.getValue());
    }

    private static void register(ApiCall call) {
        JsonFields fields = BodySchema.AGENT_SERVICE.read(call);
        Instance instance = ServiceJson.withDefaultAddresses(ServiceJson.parse(fields, call.agentNode(), "Name"));
        List<Check> checks = checks(fields, instance.id(), call.otherAgent());
        boolean isReplacingChecks = isOn(call, "replace-existing-checks");
        RegistryChanges.read(call, changes -> {
            changes.put(instance);
            checks.forEach(changes::putKeepingHealth);
            if (isReplacingChecks) {
                for (var known : changes.view().checks(instance.id())) {
                    String id = known.value().id().name();
                    boolean isKept = id.startsWith(CheckJson.SERVICE_MAINTENANCE)
                            || checks.stream()
                                    .anyMatch(check -> check.id().name().equals(id));
                    if (!isKept) {
                        changes.delete(known.value().id());
                    }
                }
            }
            changes.write(call::respondOk);
        });
    }

    private static List<Check> checks(JsonFields fields, InstanceId instance, String agent) {
        var checks = new ArrayList<Check>();
        CheckJson.inService(fields, instance.name())
                .forEach((name, check) -> checks.add(CheckJson.parseForAgent(
                        check, instance.node(), instance.name(), fields.text("Name"), name, agent)));
        return checks;
    }

    static boolean isOn(ApiCall call, String parameter) {
        return call.isOn(parameter, "Invalid value for " + parameter + ": it must be true or false");
    }

    private static void deregister(ApiCall call) {
        AgentNodes.findInstance(call, call.part(0), (view, instance) -> {
            reportChange(call, view.instance(instance));
            var operation = new RegistryOperation.DeleteInstance(instance, RegistryOperation.ANY);
            RegistryProposer.write(call, List.of(operation), call::respondOk);
        });
    }

    private static void reportChange(ApiCall call, @Nullable Registered<ServiceInstance> instance) {
        if (instance != null) {
            call.activity()
                    .write(NameKind.SERVICE, instance.value().definition().service());
        }
    }

    private static void setMaintenance(ApiCall call) {
        boolean isEnabled = MaintenanceMode.isEnabled(call);
        AgentNodes.findInstance(call, call.part(0), (view, instance) -> {
            var check = new CheckId(instance.node(), CheckJson.SERVICE_MAINTENANCE + instance.name());
            var known = view.instance(instance);
            reportChange(call, known);
            if (known == null) {
                // As with a deregistration, only a caller who may write the node learns that an ID does not exist.
                RegistryProposer.checkPermission(
                        call,
                        RegistryRequest.of(new RegistryOperation.DeleteInstance(instance, RegistryOperation.ANY)));
                throw ApiException.notFound("unknown service ID: " + instance.name());
            }
            Runnable set =
                    () -> MaintenanceMode.set(call, isEnabled, check, instance.name(), "Service Maintenance Mode");
            if (!isEnabled && view.stateWhenUp(known.value().definition()) != InstanceState.UP) {
                // Consul's clients see an instance that an operator has drained as being in maintenance, so end the
                // drain too.
                var up = new RegistryOperation.OverrideState(instance, InstanceState.UP);
                RegistryProposer.write(call, List.of(up), set);
            } else {
                set.run();
            }
        });
    }

    private static void healthOfOne(ApiCall call) {
        var id = new InstanceId(call.agentNode(), call.part(0));
        call.read(store -> {
            var reader = new RegistryReader(call, new RegistryView(store.keys(RegistryModule.NUMBER)));
            var instance = reader.view().instance(id);
            if (instance == null
                    || !reader.maySeeService(instance.value().definition().service())) {
                throw ApiException.notFound("unknown service ID: " + id.name());
            }
            ObjectNode health = health(call, reader, instance);
            respond(call, status(health), health);
        });
    }

    private static ObjectNode health(ApiCall call, RegistryReader reader, Registered<ServiceInstance> instance) {
        ArrayNode checks = reader.checks(instance);
        var health = JsonTrees.object().put("AggregatedStatus", RegistryReader.worstStatus(checks));
        health.set("Service", describe(call, instance));
        health.set("Checks", checks);
        return health;
    }

    private static String status(ObjectNode health) {
        return health.get("AggregatedStatus").asText();
    }

    /// Responds with the health of all instances of a service on the agent's node. The HTTP status
    /// reflects the worst instance.
    private static void healthOfAll(ApiCall call) {
        call.read(store -> {
            var reader = new RegistryReader(call, new RegistryView(store.keys(RegistryModule.NUMBER)));
            var all = JsonTrees.array();
            for (Registered<ServiceInstance> instance : visible(call, reader)) {
                if (instance.value().definition().service().equals(call.part(0))) {
                    all.add(health(call, reader, instance));
                }
            }
            if (all.isEmpty()) {
                call.respond(call.json(404, all));
                return;
            }
            String worst = List.of("maintenance", "critical", "warning", "passing").stream()
                    .filter(status -> all.valueStream()
                            .map(JsonTrees::asObject)
                            .anyMatch(health -> status(health).equals(status)))
                    .findFirst()
                    .orElseThrow();
            respond(call, worst, all);
        });
    }

    private static void respond(ApiCall call, String status, JsonNode health) {
        int code = switch (status) {
            case "passing" -> 200;
            case "warning" -> 429;
            default -> 503;
        };
        // The status shows the health of the service, and is no error of the request.
        call.activity().end();
        boolean isText = call.parameter("format").equals("text");
        call.respond(isText ? ApiResponse.text(code, status) : call.json(code, health));
    }
}
