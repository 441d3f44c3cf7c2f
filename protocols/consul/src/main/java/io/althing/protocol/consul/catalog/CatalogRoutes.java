package io.althing.protocol.consul.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.format.json.JsonTrees;
import io.althing.protocol.consul.filter.Filter;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiRoute;
import io.althing.protocol.consul.json.ServiceJson;
import io.althing.protocol.consul.registry.Proxies;
import io.althing.protocol.consul.registry.RegistryReader;
import io.althing.protocol.consul.registry.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The routes of `/v1/catalog`, for the nodes and services of the cluster.
public final class CatalogRoutes {
    private CatalogRoutes() {}

    public static List<ApiRoute> all() {
        return List.of(
                ApiRoute.put("/v1/catalog/register", CatalogRegistration::register),
                ApiRoute.put("/v1/catalog/deregister", CatalogRegistration::deregister),
                ApiRoute.ofPublic("/v1/catalog/datacenters", CatalogRoutes::datacenters),
                ApiRoute.filtered("/v1/catalog/nodes", CatalogRoutes::nodes),
                ApiRoute.filtered("/v1/catalog/services", CatalogRoutes::services),
                ApiRoute.filtered("/v1/catalog/service/{*}", CatalogRoutes::service),
                ApiRoute.filtered("/v1/catalog/connect/{*}", CatalogRoutes::connect),
                ApiRoute.filtered("/v1/catalog/node/{*}", CatalogRoutes::node),
                ApiRoute.filtered("/v1/catalog/node-services/{*}", CatalogRoutes::nodeServices),
                ApiRoute.filtered("/v1/catalog/gateway-services/{*}", CatalogRoutes::gatewayServices));
    }

    /// Always responds with an empty list. Consul assigns services to gateways with configuration
    /// entries, which do not exist here.
    private static void gatewayServices(ApiCall call) {
        RegistryReader.answer(call, Scope.SERVICES, _ -> JsonTrees.array());
    }

    private static void datacenters(ApiCall call) {
        call.lookUp(() -> new DatacentersView(call.member().store()).nearestFirst(), others -> {
            var names = new ArrayList<>(List.of(call.environment().datacenter()));
            others.forEach(each -> names.add(each.name()));
            call.respond(JsonTrees.array(names));
        });
    }

    private static void nodes(ApiCall call) {
        Filter filter = Filter.of(call);
        RegistryReader.answer(call, Scope.NODES, reader -> filter.apply(reader.nearestFirst(reader.nodes(), "Node")));
    }

    /// Responds with all services and their tags. With `node-meta` or `filter`, only the matching
    /// instances and their tags count.
    private static void services(ApiCall call) {
        Filter filter = Filter.of(call);
        boolean isForSomeNodes = call.has("node-meta") || call.has("filter");
        RegistryReader.answer(call, isForSomeNodes ? Scope.INSTANCES : Scope.SERVICES, reader -> {
            var services = JsonTrees.object();
            (isForSomeNodes ? services(reader, filter) : reader.view().services(reader::maySeeService))
                    .forEach((service, tags) -> services.set(service, JsonTrees.array(tags)));
            return services;
        });
    }

    private static SortedMap<String, SortedSet<String>> services(RegistryReader reader, Filter filter) {
        var found = new TreeMap<String, SortedSet<String>>();
        var wanted = filter.forOneResult();
        for (String service : reader.view().serviceNames("").toList()) {
            for (Registered<ServiceInstance> instance : reader.instances(service)) {
                if (wanted.test(catalogForm(reader, instance))) {
                    found.computeIfAbsent(service, _ -> new TreeSet<>())
                            .addAll(instance.value().definition().tags());
                }
            }
        }
        return found;
    }

    private static ObjectNode catalogForm(RegistryReader reader, Registered<ServiceInstance> instance) {
        ObjectNode node = reader.node(instance.value().definition().id().node());
        return ServiceJson.ofCatalog(instance, node == null ? JsonTrees.object() : node);
    }

    private static void service(ApiCall call) {
        Filter filter = Filter.of(call);
        String service = call.part(0);
        RegistryReader.answer(
                call,
                Scope.service(call, service),
                reader -> catalogForms(reader, filter, reader.instancesInAnyCase(service)));
    }

    private static void connect(ApiCall call) {
        Filter filter = Filter.of(call);
        String service = call.part(0);
        RegistryReader.answer(
                call, Scope.INSTANCES, reader -> catalogForms(reader, filter, Proxies.of(service, reader)));
    }

    private static ArrayNode catalogForms(
            RegistryReader reader, Filter filter, List<Registered<ServiceInstance>> instances) {
        var forms = instances.stream()
                .map(instance -> catalogForm(reader, instance))
                .toList();
        return filter.apply(reader.nearestFirst(forms, "Node"));
    }

    private static void node(ApiCall call) {
        Filter filter = Filter.of(call);
        RegistryReader.answer(call, Scope.node(call.part(0)), reader -> {
            var services = JsonTrees.object();
            for (JsonNode service : servicesOn(call.part(0), reader, filter)) {
                services.set(service.get("ID").asText(), service);
            }
            return withNode(call.part(0), reader, services);
        });
    }

    private static void nodeServices(ApiCall call) {
        Filter filter = Filter.of(call);
        RegistryReader.answer(
                call,
                Scope.node(call.part(0)),
                reader -> withNode(call.part(0), reader, servicesOn(call.part(0), reader, filter)));
    }

    private static ArrayNode servicesOn(String node, RegistryReader reader, Filter filter) {
        String spelling = reader.view().spellingOfNode(node);
        return filter.apply(reader.view().instancesOn(spelling, reader::maySeeService).stream()
                .map(ServiceJson::of)
                .toList());
    }

    private static JsonNode withNode(String given, RegistryReader reader, JsonNode services) {
        String name = reader.view().spellingOfNode(given);
        ObjectNode node = reader.maySeeNode(name) ? reader.node(name) : null;
        if (node == null) {
            return NullNode.instance;
        }
        var json = JsonTrees.object();
        json.set("Node", node);
        json.set("Services", services);
        return json;
    }
}
