package io.althing.protocol.nacos.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.activity.NameKind;
import io.althing.protocol.nacos.config.ConfigPolls;
import io.althing.protocol.nacos.config.ConfigRequests;
import io.althing.protocol.nacos.config.NacosConfigFile;
import io.althing.protocol.nacos.config.NacosConfigs;
import io.althing.protocol.nacos.config.Publication;
import io.althing.protocol.nacos.connection.Subscriptions;
import io.althing.protocol.nacos.wire.NacosError;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.netty.handler.codec.DateFormatter;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// Handles the HTTP calls that read, publish, remove and listen to single files. In version 1 of
/// the API, parameters select further calls on the same path, such as search and export.
record FileCalls(NacosConfigs configs, ConfigPolls polls, SearchCalls lists, ArchiveCalls archives) {
    private static final String V1 = "/v1/cs/configs";
    private static final String V2 = "/v2/cs/config";
    private static final String V3 = "/v3/admin/cs/config";

    /// The separators in a listen request: `WORD` separates the fields of a file, and `LINE`
    /// separates the files.
    private static final String WORD = "\u0002";

    private static final String LINE = "\u0001";

    @Limit(
            of = "wait of a listener with HTTP",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.MILLISECONDS,
            beyond = "it gets an empty response")
    private static final int WAIT_MILLIS_MAX = 120_000;

    /// How long before the client's timeout the server responds, so that the response arrives in
    /// time.
    private static final int EARLIER_MILLIS = 500;

    List<NacosRoute> all() {
        return NacosRoute.all(List.of(
                NacosRoute.of("GET", this::get, V1, V2, "/v3/client/cs/config"),
                NacosRoute.of("POST", this::publish, V1, V2, V3),
                NacosRoute.of("DELETE", this::remove, V1, V2, V3),
                NacosRoute.of("POST", this::listen, V1 + "/listener")));
    }

    private CompletableFuture<NacosHttpResponse> get(NacosHttpRequest call, Caller caller) {
        if (!call.parameter("search").isEmpty()) {
            return lists.search(call, caller);
        }
        if (!call.parameter("show").isEmpty()) {
            return lists.describe(call, caller);
        }
        if (call.isSet("export") || call.isSet("exportV2")) {
            return archives.export(call, caller);
        }
        if (call.isSet("beta")) {
            return findBeta(call, caller);
        }
        configs.countRead();
        return configs.find(caller, call.file(configs), client(call), call.parameter("tag"), call.activity())
                .thenApply(found -> found.map(file -> response(call, file)).orElseGet(() -> missing(call)));
    }

    private static ConfigClient client(NacosHttpRequest call) {
        var labels = new TreeSet<String>();
        labels.add(call.parameter("tag"));
        labels.add(call.header(ConfigRequests.TAG_HEADER));
        labels.remove("");
        String address = call.client().address();
        return new ConfigClient(address, address, "", labels);
    }

    private CompletableFuture<NacosHttpResponse> findBeta(NacosHttpRequest call, Caller caller) {
        NamespaceId id = call.file(configs);
        return configs.beta(caller, id)
                .thenApply(beta -> NacosHttpResponse.consoleResult(beta.map(each -> Map.of(
                                "dataId", id.name(),
                                "group", id.application(),
                                "content", each.text(),
                                "betaIps", String.join(",", each.ips())))
                        .orElse(null)));
    }

    /// Returns the response for a file that does not exist. Version 3 of the API reports this error
    /// only in the body, with status 200.
    private static NacosHttpResponse missing(NacosHttpRequest call) {
        return NacosHttpResponse.failure(new NacosError(404, "config data not exist"), call.version() == 1)
                .withStatus(call.version() == 3 ? 200 : 404);
    }

    private static NacosHttpResponse response(NacosHttpRequest call, NacosConfigFile file) {
        var fields = ConfigRequests.response(file, call.parameter("tag"));
        if (call.version() == 3) {
            return NacosHttpResponse.result(fields);
        }
        var text = call.done(file.text());
        var headers = new TreeMap<>(Map.of("Content-MD5", file.md5(), "Config-Type", file.type()));
        headers.put("Last-Modified", DateFormatter.format(Date.from(Instant.ofEpochMilli(file.lastModified()))));
        if (fields.getTag() != null) {
            headers.put("tag", fields.getTag());
        }
        if (!file.dataKey().isEmpty()) {
            headers.put("Encrypted-Data-Key", file.dataKey());
        }
        return new NacosHttpResponse(text.status(), text.type(), text.body(), headers);
    }

    private CompletableFuture<NacosHttpResponse> publish(NacosHttpRequest call, Caller caller) {
        if (call.isSet("import")) {
            return archives.importFiles(call, caller);
        }
        call.refuse("use the header betaIps, or the parameter tag", "grayName", "grayRuleExp", "betaIps");
        call.refuse("export the files, and import them into the other namespace", "clone");
        if (call.isSet("beta") && call.header("betaIps").isBlank()) {
            throw new IllegalArgumentException("a beta release needs the header betaIps");
        }
        var publication = new Publication(
                call.parameter("content"),
                call.parameter("type"),
                call.has("appName") ? call.parameter("appName") : null,
                call.parameter("encryptedDataKey"),
                call.header("betaIps"),
                call.parameter("tag"),
                call.header("casMd5").isEmpty() ? call.parameter("casMd5") : call.header("casMd5"),
                call.parameter("desc"));
        return configs.publish(caller, call.file(configs), publication).thenApply(_ -> call.done(true));
    }

    private CompletableFuture<NacosHttpResponse> remove(NacosHttpRequest call, Caller caller) {
        call.refuse("name one file with dataId and group, and a tag with tag", "delType", "grayName");
        if (call.isSet("beta")) {
            // Nacos uses this response format even in version 1 of the API.
            return configs.endBeta(caller, call.file(configs), "").thenApply(_ -> NacosHttpResponse.result(true));
        }
        return configs.remove(caller, call.file(configs), call.parameter("tag"), "")
                .thenApply(_ -> call.done(true));
    }

    /// Handles a long poll. Each line of the request has the dataId, the group, the MD5 sum, and
    /// optionally the tenant. The response repeats the lines of the changed files, without the MD5
    /// sums.
    private CompletableFuture<NacosHttpResponse> listen(NacosHttpRequest call, Caller caller) {
        String given = call.parameter("Listening-Configs");
        // Some clients URL-encode this parameter twice.
        String lines = given.contains(WORD) ? given : URLDecoder.decode(given, UTF_8);
        List<ConfigPolls.Known> files = new ArrayList<>();
        for (String line : lines.split(LINE, Subscriptions.MAX + 2)) {
            String[] words = line.split(WORD, 5);
            if (files.size() == Subscriptions.MAX && !line.isEmpty()) {
                throw Subscriptions.tooMany();
            } else if (words.length == 3 || words.length == 4) {
                String tenant = words.length == 4 ? words[3] : "";
                String name = words[0] + WORD + words[1] + (tenant.isEmpty() ? "" : WORD + tenant) + LINE;
                files.add(new ConfigPolls.Known(name, configs.namespace(tenant, words[1], words[0]), words[2]));
            } else if (!line.isEmpty()) {
                throw new IllegalArgumentException("each file in Listening-Configs is dataId%02group%02md5%01");
            }
        }
        if (files.isEmpty()) {
            throw new IllegalArgumentException("the parameter Listening-Configs names no file");
        }
        files.forEach(file ->
                call.activity().polls(NameKind.CONFIG, Bytes.utf8(file.id().path()), false));
        return polls.await(
                caller,
                client(call),
                files,
                waitMillis(call),
                call.activity(),
                changed -> NacosHttpResponse.text(200, URLEncoder.encode(String.join("", changed), UTF_8)));
    }

    private static long waitMillis(NacosHttpRequest call) {
        String timeout = call.header("Long-Pulling-Timeout");
        if (timeout.isEmpty() || Boolean.parseBoolean(call.header("Long-Pulling-Timeout-No-Hangup"))) {
            return 0;
        }
        if (!timeout.matches("[0-9]{1,18}")) {
            throw new IllegalArgumentException("the header Long-Pulling-Timeout must be a number of milliseconds");
        }
        return Math.clamp(Long.parseLong(timeout) - EARLIER_MILLIS, EARLIER_MILLIS, WAIT_MILLIS_MAX);
    }
}
