package io.althing.protocol.consul.catalog;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.protocol.consul.filter.Filter;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiRoute;
import io.althing.protocol.consul.json.JsonLists;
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
                ApiRoute.filtered("/v1/catalog/node/{}", CatalogRoutes::node),
                ApiRoute.filtered("/v1/catalog/node-services/{}", CatalogRoutes::nodeServices),
                ApiRoute.filtered("/v1/catalog/gateway-services/{*}", CatalogRoutes::gatewayServices));
    }

    /// Always responds with an empty list. Consul assigns services to gateways with configuration
    /// entries, which do not exist here.
    private static void gatewayServices(ApiCall call) {
        RegistryReader.answer(call, Scope.SERVICES, _ -> new JsonArray());
    }

    private static void datacenters(ApiCall call) {
        call.lookUp(() -> new DatacentersView(call.environment().member().store()).nearestFirst(), others -> {
            var names = new ArrayList<>(List.of(call.environment().datacenter()));
            others.forEach(each -> names.add(each.name()));
            call.respond(JsonLists.of(names));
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
            var services = new JsonObject();
            (isForSomeNodes ? services(reader, filter) : reader.view().services()).forEach((service, tags) -> {
                if (reader.maySeeService(service)) {
                    services.add(service, JsonLists.of(tags));
                }
            });
            return services;
        });
    }

    private static SortedMap<String, SortedSet<String>> services(RegistryReader reader, Filter filter) {
        var found = new TreeMap<String, SortedSet<String>>();
        var wanted = filter.forOneResult();
        for (String service : reader.view().services().keySet()) {
            for (Registered<ServiceInstance> instance : reader.instances(service)) {
                if (wanted.test(catalogForm(reader, instance))) {
                    found.computeIfAbsent(service, _ -> new TreeSet<>())
                            .addAll(instance.value().definition().tags());
                }
            }
        }
        return found;
    }

    private static JsonObject catalogForm(RegistryReader reader, Registered<ServiceInstance> instance) {
        JsonObject node = reader.node(instance.value().definition().id().node());
        return ServiceJson.ofCatalog(instance, node == null ? new JsonObject() : node);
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

    private static JsonArray catalogForms(
            RegistryReader reader, Filter filter, List<Registered<ServiceInstance>> instances) {
        var forms = instances.stream()
                .map(instance -> catalogForm(reader, instance))
                .toList();
        return filter.apply(reader.nearestFirst(forms, "Node"));
    }

    private static void node(ApiCall call) {
        Filter filter = Filter.of(call);
        RegistryReader.answer(call, Scope.node(call.part(0)), reader -> {
            var services = new JsonObject();
            for (JsonElement service : servicesOn(call.part(0), reader, filter)) {
                services.add(service.getAsJsonObject().get("ID").getAsString(), service);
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

    private static JsonArray servicesOn(String node, RegistryReader reader, Filter filter) {
        return filter.apply(reader.view().instancesOn(reader.view().spellingOfNode(node)).stream()
                .filter(instance ->
                        reader.maySeeService(instance.value().definition().service()))
                .map(ServiceJson::of)
                .toList());
    }

    private static JsonElement withNode(String given, RegistryReader reader, JsonElement services) {
        String name = reader.view().spellingOfNode(given);
        JsonObject node = reader.maySeeNode(name) ? reader.node(name) : null;
        if (node == null) {
            return JsonNull.INSTANCE;
        }
        var json = new JsonObject();
        json.add("Node", node);
        json.add("Services", services);
        return json;
    }
}
