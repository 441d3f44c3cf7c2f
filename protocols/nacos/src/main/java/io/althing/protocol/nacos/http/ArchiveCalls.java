package io.althing.protocol.nacos.http;

import io.althing.client.nacos.NacosArchive;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import io.althing.platform.ProtocolContext;
import io.althing.platform.expansion.Expansion;
import io.althing.platform.expansion.YamlText;
import io.althing.platform.read.ReadQueue;
import io.althing.platform.scope.ScopeMemory;
import io.althing.platform.scope.WorkScope;
import io.althing.protocol.nacos.config.ConfigCatalog;
import io.althing.protocol.nacos.config.NacosConfigFile;
import io.althing.protocol.nacos.config.NacosConfigs;
import io.althing.protocol.nacos.config.Publication;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/// Exports and imports configuration as ZIP archives, in the format of Nacos' console.
final class ArchiveCalls {
    @Limit(of = "unpacked archive of an import", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final int UNPACKED_BYTES_MAX = 16 << 20;

    @Limit(
            of = "imports and exports that wait at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later; the busiest users are refused at 7/8 of the limit")
    private static final int WAITING_MAX = 64;

    /// The estimated memory of a file of an import, without its texts.
    private static final long FILE_BYTES = 512;

    /// What an import does when a file of the archive already exists.
    private enum Policy {
        ABORT,
        SKIP,
        OVERWRITE
    }

    private final NacosConfigs configs;
    private final ConfigCatalog catalog;

    /// The work queue that packs and unpacks archives, one at a time.
    private final ReadQueue worker;

    private final Executor callbacks;

    ArchiveCalls(ProtocolContext context, NacosConfigs configs, ConfigCatalog catalog) {
        this.configs = configs;
        this.catalog = catalog;
        this.worker = context.newRequestQueue("nacos-archives", 1, WAITING_MAX);
        this.callbacks = context.watchExecutor();
    }

    List<NacosRoute> all() {
        return NacosRoute.all(List.of(
                NacosRoute.of("GET", this::export, "/v3/admin/cs/config/export"),
                NacosRoute.of("POST", this::importFiles, "/v3/admin/cs/config/import")));
    }

    CompletableFuture<NacosHttpResponse> importFiles(NacosHttpRequest call, Caller caller) {
        if (call.upload().isEmpty()) {
            throw new IllegalArgumentException("send the archive as the part \"file\" of a form: curl -F file=@FILE");
        }
        // The names of the files are known only after unpacking, so first check that the caller may write any file.
        configs.requirePublisher(caller);
        return importNow(call, caller);
    }

    CompletableFuture<NacosHttpResponse> export(NacosHttpRequest call, Caller caller) {
        if (call.tenant().contains("*")) {
            throw new IllegalArgumentException("an archive has the files of one namespace: name it without *");
        }
        boolean isOld = call.version() == 1 && !call.isSet("exportV2");
        return catalog.search(caller, SearchCalls.filter(call, true), 0, Integer.MAX_VALUE)
                .thenCompose(found -> worker.submit(caller, "Nacos export", textBytes(found.items()), () -> {
                    var files = found.items().stream().map(ArchiveCalls::entry).toList();
                    return new NacosHttpResponse(
                            200,
                            "application/zip",
                            isOld ? NacosArchive.packFirstVersion(files) : NacosArchive.pack(files),
                            Map.of("Content-Disposition", "attachment;filename=nacos_config_export.zip"));
                }));
    }

    private static long textBytes(List<Release> releases) {
        return releases.stream().mapToLong(each -> each.file().text().length()).sum();
    }

    private static NacosArchive.Entry entry(Release release) {
        NamespaceFile file = release.file();
        return new NacosArchive.Entry(
                release.namespace().application(),
                release.namespace().name(),
                file.text(),
                NacosConfigFile.type(file),
                file.labels().getOrDefault(Publication.APP, ""),
                release.note().reason());
    }

    /// Imports an archive. Validates the whole archive and all permissions before it writes the
    /// first file. If the client leaves, the remaining files are not written.
    private CompletableFuture<NacosHttpResponse> importNow(NacosHttpRequest call, Caller caller) {
        Policy policy = Stream.of(Policy.values())
                .filter(each ->
                        call.parameter("policy").isEmpty() || each.name().equals(call.parameter("policy")))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("policy must be ABORT, SKIP or OVERWRITE"));
        String tenant = call.parameter("namespace", "namespaceId", "tenant");
        return worker.submit(caller, "Nacos import", call.upload().length(), () -> unpack(call, caller, tenant))
                .thenCompose(files -> configs.access()
                        .list(
                                caller,
                                reader -> files.keySet().stream()
                                        .filter(id -> policy != Policy.OVERWRITE
                                                && reader.current(id).release() != 0)
                                        .toList())
                        .thenCompose(existing -> write(caller, files, existing, policy)))
                .thenApply(result -> call.version() == 1
                        ? NacosHttpResponse.consoleResult(result)
                        : NacosHttpResponse.result(result));
    }

    private Map<NamespaceId, Publication> unpack(NacosHttpRequest call, Caller caller, String tenant) {
        Map<NamespaceId, Publication> files = new LinkedHashMap<>();
        for (var each :
                NacosArchive.unpack(call.upload().array(), UNPACKED_BYTES_MAX, Expansion::checked, YamlText::new)) {
            NamespaceId id = configs.namespace(tenant, each.group(), each.dataId());
            String app = each.app().isEmpty() ? null : each.app();
            var file = new Publication(each.content(), each.type(), app, "", "", "", "", each.description());
            configs.check(caller, id, file);
            ScopeMemory.current()
                    .hold(FILE_BYTES
                            + each.content().length()
                            + each.description().length());
            files.put(id, file);
        }
        return files;
    }

    private CompletableFuture<Map<String, Object>> write(
            Caller caller, Map<NamespaceId, Publication> files, List<NamespaceId> existing, Policy policy) {
        boolean isAborted = policy == Policy.ABORT && !existing.isEmpty();
        existing.forEach(files::remove);
        List<NamespaceId> skipped = isAborted ? List.copyOf(files.keySet()) : existing;
        Map<String, Object> result = new TreeMap<>(Map.of(
                "succCount", isAborted ? 0 : files.size(), "skipCount", skipped.size(), "skipData", names(skipped)));
        if (isAborted) {
            result.put("failData", names(existing));
            return CompletableFuture.completedFuture(result);
        }
        WorkScope scope = WorkScope.inherit("Nacos import");
        CompletableFuture<?> last = CompletableFuture.completedFuture(true);
        for (var file : files.entrySet()) {
            last = last.thenComposeAsync(
                    _ -> scope.run(() -> configs.publish(caller, file.getKey(), file.getValue())), callbacks);
        }
        return last.thenApply(_ -> result);
    }

    private static List<Map<String, String>> names(List<NamespaceId> files) {
        return files.stream()
                .map(id -> Map.of("dataId", id.name(), "group", id.application()))
                .toList();
    }
}
