package io.althing.protocol.nacos.http;

import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.protocol.nacos.config.ConfigCatalog;
import io.althing.protocol.nacos.config.NacosConfigs;
import io.althing.protocol.nacos.naming.Naming;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// Handles the HTTP calls that list, create, rename and remove Nacos namespaces. A namespace also
/// exists implicitly as soon as it has a file or a service.
record TenantCalls(ConfigCatalog catalog, Naming naming) {
    private static final String V1 = "/v1/console/namespaces";
    private static final String V2 = "/v2/console/namespace";
    private static final String V3 = "/v3/admin/core/namespace";

    @Limit(of = "name and description of a namespace", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int TEXT_LENGTH_MAX = 256;

    /// Nacos' numbers for the kinds of namespaces.
    private static final int GLOBAL = 0;

    private static final int CUSTOM = 2;

    List<NacosRoute> all() {
        return NacosRoute.all(List.of(
                NacosRoute.of("GET", this::list, V1, V2 + "/list", V3 + "/list"),
                NacosRoute.of("GET", this::describe, V2, V3),
                NacosRoute.of("POST", this::create, V1, V2, V3),
                NacosRoute.of("PUT", this::rename, V1, V2, V3),
                NacosRoute.of("DELETE", this::remove, V1, V2, V3)));
    }

    private CompletableFuture<SortedMap<String, ConfigCatalog.Tenant>> tenants(Caller caller) {
        return catalog.tenants(caller).thenCombine(naming.namespaces(caller), (tenants, ofServices) -> {
            int files = tenants.containsKey("") ? tenants.get("").files() : 0;
            tenants.put("", new ConfigCatalog.Tenant("", NacosConfigs.PUBLIC_TENANT, "", files));
            ofServices.stream()
                    .filter(id -> !isPublic(id))
                    .forEach(id -> tenants.putIfAbsent(id, new ConfigCatalog.Tenant(id, id, "", 0)));
            return tenants;
        });
    }

    private static boolean isPublic(String id) {
        return id.isEmpty() || id.equals(NacosConfigs.PUBLIC_TENANT);
    }

    private CompletableFuture<NacosHttpResponse> list(NacosHttpRequest call, Caller caller) {
        if (!call.parameter("show").isEmpty()) {
            return describe(call, caller);
        }
        return tenants(caller).thenApply(all -> {
            if (call.isSet("checkNamespaceIdExist")) {
                return call.done(all.containsKey(call.parameter("customNamespaceId")));
            }
            var list = all.values().stream().map(each -> fields(call, each)).toList();
            return call.version() == 1 ? NacosHttpResponse.consoleResult(list) : NacosHttpResponse.result(list);
        });
    }

    private CompletableFuture<NacosHttpResponse> describe(NacosHttpRequest call, Caller caller) {
        return tenants(caller).thenApply(all -> {
            var tenant = all.get(isPublic(call.tenant()) ? "" : call.tenant());
            if (tenant == null) {
                throw ErrorKind.NOT_FOUND.because("there is no such namespace, or the user may read nothing of it");
            }
            return call.respond(fields(call, tenant));
        });
    }

    private static Map<String, Object> fields(NacosHttpRequest call, ConfigCatalog.Tenant tenant) {
        return new TreeMap<>(Map.of(
                "namespace", call.spelling(tenant.id()),
                "namespaceShowName", tenant.name(),
                "namespaceDesc", tenant.description(),
                "configCount", tenant.files(),
                "type", tenant.id().isEmpty() ? GLOBAL : CUSTOM));
    }

    private CompletableFuture<NacosHttpResponse> create(NacosHttpRequest call, Caller caller) {
        String id = call.parameter("customNamespaceId", "namespaceId");
        return name(call, caller, id.isEmpty() ? UUID.randomUUID().toString() : id, true);
    }

    private CompletableFuture<NacosHttpResponse> rename(NacosHttpRequest call, Caller caller) {
        return name(call, caller, call.parameter("namespace", "namespaceId"), false);
    }

    private CompletableFuture<NacosHttpResponse> name(NacosHttpRequest call, Caller caller, String id, boolean isNew) {
        String name = call.parameter("namespaceName", "namespaceShowName");
        String description = call.parameter("namespaceDesc");
        if (name.isBlank() || Math.max(name.length(), description.length()) > TEXT_LENGTH_MAX) {
            throw new IllegalArgumentException("a namespace needs a namespaceName; that and its description have at"
                    + " most " + TEXT_LENGTH_MAX + " characters");
        }
        return catalog.nameTenant(caller, checked(id), name, description, isNew)
                .thenApply(_ -> call.done(true))
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(
                        isNew && RequestErrors.kindOf(error) == ErrorKind.FAILED_PRECONDITION
                                ? ErrorKind.ALREADY_EXISTS.because("the namespace " + id + " exists already")
                                : error));
    }

    private CompletableFuture<NacosHttpResponse> remove(NacosHttpRequest call, Caller caller) {
        return catalog.removeTenant(caller, checked(call.tenant())).thenApply(_ -> call.done(true));
    }

    private static String checked(String id) {
        if (isPublic(id) || !id.matches("[\\w-]{1,128}")) {
            throw new IllegalArgumentException(
                    "the id of a namespace has 1 to 128 letters, digits, - and _. The public one cannot be changed");
        }
        return id;
    }
}
