package io.althing.protocol.consul.health;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.format.json.JsonTrees;
import io.althing.protocol.consul.filter.Filter;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiRoute;
import io.althing.protocol.consul.json.HealthText;
import io.althing.protocol.consul.registry.Proxies;
import io.althing.protocol.consul.registry.RegistryReader;
import io.althing.protocol.consul.registry.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The routes of `/v1/health`, with which clients find healthy instances and read health checks.
public final class HealthRoutes {
    /// The query parameter with which an agent lists only the checks that it must run itself. Its
    /// node can also have checks that members run. The agent must not run those, because a user who
    /// has an instance on the node can add them without a permission for the node.
    public static final String RUN_BY_AGENT = "run-by-agent";

    private HealthRoutes() {}

    public static List<ApiRoute> all() {
        return List.of(
                ApiRoute.filtered("/v1/health/node/{*}", HealthRoutes::node),
                ApiRoute.filtered("/v1/health/checks/{*}", HealthRoutes::checks),
                ApiRoute.filtered("/v1/health/state/{}", HealthRoutes::state),
                ApiRoute.filtered("/v1/health/service/{*}", HealthRoutes::service),
                ApiRoute.filtered("/v1/health/connect/{*}", HealthRoutes::connect),
                ApiRoute.filtered("/v1/health/ingress/{*}", HealthRoutes::ingress));
    }

    /// Always responds with an empty list. Consul assigns services to gateways with configuration
    /// entries, which do not exist here.
    private static void ingress(ApiCall call) {
        RegistryReader.answer(call, Scope.SERVICES, _ -> JsonTrees.array());
    }

    private static void node(ApiCall call) {
        Filter filter = Filter.of(call);
        String node = call.part(0);
        RegistryReader.answer(call, Scope.node(node), reader -> {
            String spelling = reader.view().spellingOfNode(node);
            // Check the permission even for an unknown node, so that the "filtered" header does not reveal whether
            // it exists.
            reader.maySeeNode(spelling);
            var checks = reader.checksOn(spelling, true).stream()
                    .filter(check -> !call.has(RUN_BY_AGENT)
                            || !check.value().definition().agent().isEmpty())
                    .toList();
            return filter.apply(reader.visibleChecks(checks, null));
        });
    }

    /// Responds with the checks of a service's instances, without the checks of their nodes.
    private static void checks(ApiCall call) {
        Filter filter = Filter.of(call);
        String service = call.part(0);
        RegistryReader.answer(call, Scope.service(call, service), reader -> {
            var checks = new ArrayList<Registered<Check>>();
            for (Registered<ServiceInstance> instance : reader.instancesInAnyCase(service)) {
                var stored = reader.view().checks(instance.value().definition().id());
                checks.addAll(RegistryReader.withStates(stored, Stream.of(instance)));
            }
            return filter.apply(reader.nearestFirst(objects(reader.visibleChecks(checks, null)), "Node"));
        });
    }

    private static List<ObjectNode> objects(ArrayNode array) {
        return array.valueStream().map(JsonTrees::asObject).toList();
    }

    private static void state(ApiCall call) {
        Filter filter = Filter.of(call);
        var health = call.part(0).equals("any") ? null : HealthText.parse(call.part(0));
        RegistryReader.answer(call, Scope.CHECKS, reader -> {
            var checks = objects(reader.visibleChecks(reader.checksOn(null, true), health));
            return filter.apply(reader.nearestFirst(checks, "Node"));
        });
    }

    private static void service(ApiCall call) {
        Filter filter = Filter.of(call);
        boolean isPassingOnly = isPassingOnly(call);
        String service = call.part(0);
        RegistryReader.answer(
                call,
                Scope.service(call, service),
                reader -> filter.apply(entries(reader, reader.instancesInAnyCase(service), isPassingOnly)));
    }

    private static void connect(ApiCall call) {
        Filter filter = Filter.of(call);
        boolean isPassingOnly = isPassingOnly(call);
        String service = call.part(0);
        RegistryReader.answer(
                call,
                Scope.INSTANCES,
                reader -> filter.apply(entries(reader, Proxies.of(service, reader), isPassingOnly)));
    }

    private static boolean isPassingOnly(ApiCall call) {
        return call.isOn("passing", "Invalid value for ?passing");
    }

    private static List<ObjectNode> entries(
            RegistryReader reader, List<Registered<ServiceInstance>> instances, boolean isPassingOnly) {
        var entries = instances.stream()
                .map(reader::entry)
                .filter(entry -> !isPassingOnly || isPassing(entry))
                .toList();
        return reader.nearestFirst(entries, "Node", "Node");
    }

    private static boolean isPassing(ObjectNode entry) {
        return RegistryReader.worstStatus(JsonTrees.asArray(entry.get("Checks")))
                .equals("passing");
    }
}
