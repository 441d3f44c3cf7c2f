package io.althing.protocol.nacos.http;

import com.alibaba.nacos.api.naming.pojo.Instance;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.activity.NameKind;
import io.althing.protocol.nacos.config.ConfigCatalog;
import io.althing.protocol.nacos.config.NacosConfigs;
import io.althing.protocol.nacos.naming.Naming;
import io.althing.store.auth.Caller;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Handles the HTTP calls that list the listeners of files, and the instances of services as
/// targets for Prometheus.
record MonitorCalls(ConfigCatalog catalog, Naming naming) {
    List<NacosRoute> all() {
        return NacosRoute.all(List.of(
                NacosRoute.of(
                        "GET",
                        this::targets,
                        "/prometheus",
                        "/prometheus/namespaceId/{}",
                        "/prometheus/namespaceId/{}/service/{}"),
                NacosRoute.of("GET", this::listeners, "/v1/cs/configs/listener", "/v3/admin/cs/config/listener"),
                NacosRoute.of("GET", this::filesOfClient, "/v1/cs/listener", "/v3/admin/cs/listener")));
    }

    /// Responds in the format of Prometheus' `http_sd_configs`.
    private CompletableFuture<NacosHttpResponse> targets(NacosHttpRequest call, Caller caller) {
        // The path is /nacos/prometheus/namespaceId/TENANT/service/NAME, or a part of it.
        List<String> parts = Stream.of(call.path().split("/", -1))
                .map(part -> QueryStringDecoder.decodeComponent(part.replace("+", "%2B")))
                .toList();
        boolean isNamed = parts.size() > 6;
        return naming.instancesOf(caller, service -> {
                    boolean isWanted = (parts.size() <= 4 || service.namespace().equals(parts.get(4)))
                            && (!isNamed || service.name().equals(parts.get(6)));
                    if (isWanted && isNamed) {
                        // The path has no group, so the service's whole name is known only here.
                        call.activity().read(NameKind.SERVICE, service.registryName());
                    }
                    return isWanted;
                })
                .thenApply(all -> NacosHttpResponse.json(
                        all.stream().map(MonitorCalls::target).distinct().toList()));
    }

    private static Map<String, Object> target(Instance instance) {
        Map<String, String> labels = new TreeMap<>();
        // Prometheus rejects the whole list if one label has an invalid name.
        instance.getMetadata()
                .forEach((name, value) ->
                        labels.put(name.replaceAll("\\W", "_").replaceFirst("^(?=\\d|$)", "_"), value));
        labels.put("__meta_clusterName", instance.getClusterName());
        String host = instance.getIp().contains(":") && !instance.getIp().startsWith("[")
                ? "[" + instance.getIp() + "]"
                : instance.getIp();
        return new TreeMap<>(Map.of("targets", List.of(host + ":" + instance.getPort()), "labels", labels));
    }

    private CompletableFuture<NacosHttpResponse> listeners(NacosHttpRequest call, Caller caller) {
        return catalog.listeners(caller, call.file(catalog.configs())).thenApply(sums -> respond(call, "config", sums));
    }

    private CompletableFuture<NacosHttpResponse> filesOfClient(NacosHttpRequest call, Caller caller) {
        String ip = call.parameter("ip");
        if (ip.isEmpty()) {
            throw new IllegalArgumentException("the parameter ip is missing: send the address of a client");
        }
        boolean isOfAllTenants = call.isSet("all");
        String tenant = call.tenant().equals(NacosConfigs.PUBLIC_TENANT) ? "" : call.tenant();
        return catalog.listenedTo(caller, ip).thenApply(files -> {
            Map<String, String> sums = new TreeMap<>();
            files.forEach((file, md5) -> {
                if (isOfAllTenants || NacosConfigs.tenant(file).equals(tenant)) {
                    sums.put(groupKey(call, file), md5);
                }
            });
            return respond(call, "ip", sums);
        });
    }

    /// Returns Nacos' key for a file, `DATAID+GROUP+TENANT`.
    private static String groupKey(NacosHttpRequest call, NamespaceId file) {
        return Stream.of(file.name(), file.application(), call.spelling(NacosConfigs.tenant(file)))
                .filter(part -> !part.isEmpty())
                .map(part -> part.replace("%", "%25").replace("+", "%2B"))
                .collect(Collectors.joining("+"));
    }

    private static NacosHttpResponse respond(NacosHttpRequest call, String queryType, Map<String, String> sums) {
        // The misspelled name is that of Nacos' API.
        return call.respond(
                call.version() == 3
                        ? Map.of("queryType", queryType, "listenersStatus", sums)
                        : Map.of("collectStatus", 200, "lisentersGroupkeyStatus", sums));
    }
}
