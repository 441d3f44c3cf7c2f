package io.althing.protocol.nacos.http;

import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import io.althing.platform.error.ErrorKind;
import io.althing.protocol.nacos.config.ConfigCatalog;
import io.althing.protocol.nacos.config.FileFilter;
import io.althing.protocol.nacos.config.NacosConfigFile;
import io.althing.protocol.nacos.config.NacosConfigs;
import io.althing.store.auth.Caller;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Handles the HTTP calls that search for files and list their histories.
record SearchCalls(NacosConfigs configs, ConfigCatalog catalog) {
    List<NacosRoute> all() {
        return NacosRoute.all(List.of(
                NacosRoute.of("GET", this::search, "/v2/cs/config/searchDetail", "/v3/admin/cs/config/list"),
                NacosRoute.of("GET", this::describe, "/v3/admin/cs/config"),
                NacosRoute.of("GET", this::history, "/v2/cs/history/list", "/v3/admin/cs/history/list"),
                NacosRoute.of("GET", this::change, "/v1/cs/history", "/v2/cs/history", "/v3/admin/cs/history"),
                NacosRoute.of(
                        "GET",
                        (call, caller) -> change(call, caller, 0),
                        "/v1/cs/history/previous",
                        "/v2/cs/history/previous",
                        "/v3/admin/cs/history/previous"),
                NacosRoute.of(
                        "GET",
                        this::known,
                        "/v1/cs/history/configs",
                        "/v2/cs/history/configs",
                        "/v3/admin/cs/history/configs")));
    }

    static FileFilter filter(NacosHttpRequest call, boolean isBlurred) {
        call.refuse(
                "the tags of files are not stored; search by group, dataId or appName", "config_tags", "configTags");
        return new FileFilter(
                call.tenant(),
                isBlurred,
                call.parameter("group", "groupName"),
                call.parameter("dataId"),
                call.parameter("appName"),
                call.parameter("config_detail", "configDetail"),
                call.names("types", "type"),
                call.names("ids"));
    }

    CompletableFuture<NacosHttpResponse> search(NacosHttpRequest call, Caller caller) {
        boolean isBlurred = switch (call.parameter("search")) {
            case "", "blur" -> true;
            case "accurate" -> false;
            default -> throw new IllegalArgumentException("search must be accurate or blur");
        };
        var paging = Paging.of(call);
        return catalog.search(caller, filter(call, isBlurred), paging.skipped(), paging.size())
                .thenApply(found -> {
                    var page = paging.page(
                            found.total(),
                            found.items().stream().map(each -> file(call, each)).toList());
                    return call.version() == 3 ? NacosHttpResponse.result(page) : NacosHttpResponse.json(page);
                });
    }

    CompletableFuture<NacosHttpResponse> describe(NacosHttpRequest call, Caller caller) {
        return catalog.describe(caller, call.file(configs)).thenApply(release -> call.respond(file(call, release)));
    }

    private CompletableFuture<NacosHttpResponse> known(NacosHttpRequest call, Caller caller) {
        return catalog.summaries(caller, call.tenant(), release -> summary(call, release))
                .thenApply(call::respond);
    }

    private static Map<String, Object> summary(NacosHttpRequest call, Release release) {
        Map<String, Object> fields = names(call, release.namespace());
        Map<String, String> ofFile = NacosConfigFile.fields(release.file());
        List.of("appName", "type").forEach(name -> fields.put(name, ofFile.get(name)));
        fields.put(
                call.version() == 3 ? "modifyTime" : "lastModified",
                release.note().millis());
        return fields;
    }

    private CompletableFuture<NacosHttpResponse> history(NacosHttpRequest call, Caller caller) {
        var paging = Paging.of(call);
        return catalog.history(caller, call.file(configs), 0, paging.skipped(), paging.size())
                .thenApply(found -> call.respond(paging.page(
                        found.total(),
                        found.items().stream().map(each -> entry(call, each)).toList())));
    }

    private CompletableFuture<NacosHttpResponse> change(NacosHttpRequest call, Caller caller) {
        if (!call.parameter("search").isEmpty()) {
            return history(call, caller);
        }
        return change(call, caller, call.number("nid", 1, Long.MAX_VALUE));
    }

    /// Responds with one entry of the history of a file.
    ///
    /// @param revision the revision of the change, or 0 for the latest change
    private CompletableFuture<NacosHttpResponse> change(NacosHttpRequest call, Caller caller, long revision) {
        return catalog.history(caller, call.file(configs), revision, 0, 1).thenApply(found -> {
            if (found.items().isEmpty()) {
                throw ErrorKind.NOT_FOUND.because("the history of this file has no such entry");
            }
            return call.respond(entry(call, found.items().getFirst()));
        });
    }

    private static Map<String, Object> names(NacosHttpRequest call, NamespaceId id) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", ConfigCatalog.id(id));
        fields.put("dataId", id.name());
        fields.put(call.version() == 3 ? "groupName" : "group", id.application());
        fields.put(call.version() == 3 ? "namespaceId" : "tenant", call.spelling(NacosConfigs.tenant(id)));
        return fields;
    }

    private static Map<String, Object> file(NacosHttpRequest call, Release release) {
        Map<String, Object> fields = names(call, release.namespace());
        fields.putAll(NacosConfigFile.fields(release.file()));
        fields.put("desc", release.note().reason());
        fields.put("createUser", release.note().user());
        fields.put("modifyTime", release.note().millis());
        return fields;
    }

    private static Map<String, Object> entry(NacosHttpRequest call, ConfigCatalog.Change change) {
        Release release = change.release();
        long millis = release.note().millis();
        Map<String, Object> fields = names(call, release.namespace());
        fields.putAll(NacosConfigFile.fields(change.file()));
        fields.put("id", Long.toString(release.revision()));
        fields.put("opType", change.operation());
        fields.put("srcUser", release.note().user());
        fields.put("publishType", "formal");
        fields.put("grayName", "");
        // Nacos' tools take the type from here when they roll a file back.
        fields.put("extInfo", "{\"type\":\"" + fields.get("type") + "\"}");
        if (call.version() == 3) {
            fields.putAll(Map.of("createTime", millis, "modifyTime", millis));
        } else {
            String time = Instant.ofEpochMilli(millis).toString();
            fields.putAll(Map.of("createdTime", time, "lastModifiedTime", time));
        }
        return fields;
    }
}
