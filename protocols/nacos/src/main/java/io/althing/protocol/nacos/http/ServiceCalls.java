package io.althing.protocol.nacos.http;

import com.alibaba.nacos.api.common.Constants;
import com.alibaba.nacos.api.naming.pojo.Instance;
import io.althing.platform.error.ErrorKind;
import io.althing.protocol.nacos.naming.Naming;
import io.althing.protocol.nacos.naming.ServiceId;
import io.althing.store.auth.Caller;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Handles the HTTP calls that list services and their instances.
record ServiceCalls(Naming naming) {
    /// The interval at which HTTP clients poll a service. A Nacos server that does not push over
    /// UDP uses the same interval.
    private static final long CACHE_MILLIS = 3_000;

    private static final String[] SERVICE = {"/v1/ns/service", "/v2/ns/service", "/v3/admin/ns/service"};

    List<NacosRoute> all() {
        return NacosRoute.all(List.of(
                NacosRoute.of(
                        "GET",
                        this::instances,
                        "/v1/ns/instance/list",
                        "/v2/ns/instance/list",
                        "/v3/client/ns/instance/list"),
                NacosRoute.of("GET", this::allInstances, "/v1/ns/catalog/instances", "/v3/admin/ns/instance/list"),
                NacosRoute.of("GET", this::names, "/v1/ns/service/list", "/v2/ns/service/list"),
                NacosRoute.of("GET", this::catalog, "/v1/ns/catalog/services", "/v3/admin/ns/service/list"),
                NacosRoute.of("GET", this::describe, SERVICE)));
    }

    private CompletableFuture<NacosHttpResponse> instances(NacosHttpRequest call, Caller caller) {
        ServiceId service = call.service();
        return naming.instances(
                        caller,
                        call.route(),
                        service,
                        call.parameter("clusters", "clusterName"),
                        call.isSet("healthyOnly"))
                .thenApply(info -> {
                    // Over HTTP, Nacos prefixes the name with the group.
                    info.setName(service.groupedName());
                    info.setCacheMillis(CACHE_MILLIS);
                    return call.respond(call.version() == 3 ? info.getHosts() : info);
                });
    }

    /// Lists the instances of a service, including disabled instances.
    private CompletableFuture<NacosHttpResponse> allInstances(NacosHttpRequest call, Caller caller) {
        Set<String> clusters = call.names("clusterName");
        return naming.allInstances(caller, call.service()).thenApply(all -> {
            List<Instance> found = all.stream()
                    .filter(each -> clusters.isEmpty() || clusters.contains(each.getClusterName()))
                    .filter(each -> each.isHealthy() || !call.isSet("healthyOnly"))
                    .toList();
            return call.respond(
                    call.version() == 3
                            ? found
                            : Map.of(
                                    "count",
                                    found.size(),
                                    "list",
                                    Paging.of(call).of(found)));
        });
    }

    private CompletableFuture<NacosHttpResponse> names(NacosHttpRequest call, Caller caller) {
        if (call.parameter("selector").contains("expression")) {
            call.refuse("list all services", "selector");
        }
        String given = call.parameter("groupName");
        String group = given.isEmpty() ? Constants.DEFAULT_GROUP : given;
        return naming.services(caller, call.tenant()).thenApply(all -> {
            List<String> names = all.stream()
                    .filter(service -> group.equals("*") || service.group().equals(group))
                    .map(ServiceId::name)
                    .toList();
            return call.respond(Map.of(
                    "count",
                    names.size(),
                    call.version() == 1 ? "doms" : "services",
                    Paging.of(call).of(names)));
        });
    }

    private CompletableFuture<NacosHttpResponse> catalog(NacosHttpRequest call, Caller caller) {
        if (call.isSet("withInstances")) {
            call.refuse("list the instances of each service", "withInstances");
        }
        var paging = Paging.of(call);
        return naming.services(caller, call.tenant()).thenCompose(all -> {
            List<ServiceId> found = all.stream()
                    .filter(service -> service.name().contains(call.parameter("serviceNameParam"))
                            && service.group().contains(call.parameter("groupNameParam")))
                    .toList();
            return naming.summaries(caller, paging.of(found))
                    .thenApply(items -> call.respond(
                            call.version() == 3
                                    ? paging.page(found.size(), items)
                                    : Map.of("count", found.size(), "serviceList", items)));
        });
    }

    private CompletableFuture<NacosHttpResponse> describe(NacosHttpRequest call, Caller caller) {
        ServiceId service = call.service();
        return naming.allInstances(caller, service).thenApply(all -> {
            if (all.isEmpty()) {
                throw ErrorKind.NOT_FOUND.because("the service has no instance, and a service exists only while it has"
                        + " instances: register one");
            }
            Map<String, Object> clusters = new TreeMap<>();
            String clusterName = call.version() == 1 ? "name" : "clusterName";
            all.forEach(each -> clusters.put(
                    each.getClusterName(),
                    Map.ofEntries(
                            Map.entry(clusterName, each.getClusterName()),
                            Map.entry("metadata", Map.of()),
                            Map.entry("healthChecker", Map.of("type", "TCP")))));
            Map<String, Object> fields = new TreeMap<>();
            fields.put(call.version() == 2 ? "namespace" : "namespaceId", service.namespace());
            fields.put("groupName", service.group());
            fields.put(call.version() == 1 ? "name" : "serviceName", service.name());
            fields.put("ephemeral", all.stream().allMatch(Instance::isEphemeral));
            fields.put("protectThreshold", 0.0);
            fields.put("selector", Map.of("type", "none", "contextType", "NONE"));
            fields.put("metadata", Map.of());
            fields.put(
                    call.version() == 1 ? "clusters" : "clusterMap",
                    call.version() == 1 ? clusters.values() : clusters);
            return call.respond(fields);
        });
    }
}
