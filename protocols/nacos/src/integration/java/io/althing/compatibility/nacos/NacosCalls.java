package io.althing.compatibility.nacos;

import static io.althing.platform.differential.Differential.pick;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.compatibility.CallSequences.Step;
import io.althing.compatibility.HttpResults;
import io.althing.platform.differential.Boundaries;
import io.althing.platform.differential.Grammar;
import java.net.URLEncoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Generates the calls of Nacos' clients, over gRPC and over the three versions of the HTTP API.
/// Each write is followed by a read of what it has changed.
///
/// @param openPorts three ports on loopback that accept the probes of persistent instances
record NacosCalls(Random random, List<Integer> openPorts) {
    private static final Grammar GRAMMAR = Grammar.read(NacosCalls.class, "grammar.txt");

    /// The fields that separate a case from the others, or keep its instances unchanged.
    private static final Set<String> FIXED = Set.of("tenant", "ephemeral", "healthy", "metadata");

    private static final String[] TEXTS = {"a=1", "a=2\nb=中文 +%&", " x: y\r\n", "{\"a\": 1}"};

    List<List<Step>> configuration() {
        return Stream.generate(this::fileCalls).limit(20).toList();
    }

    /// Returns searches with patterns, after the publications of the files that they search.
    List<List<Step>> searches() {
        var files = Stream.of("app.yaml", "app-dev.yaml", "app_dev.yaml", "db.properties")
                .map(name -> with(Map.of(), "dataId", name, "groupName", "orders", "namespaceId", "$CASE"))
                .map(file -> http(
                        "publishThird",
                        "POST",
                        "/v3/admin/cs/config",
                        with(file, "content", "of=" + file.get("dataId"))))
                .toList();
        var searches = Stream.generate(() -> {
            var query =
                    with(Map.of(), "namespaceId", "$CASE", "pageNo", 1, "pageSize", 10, "dataId", "", "groupName", "");
            query.put("search", pick(random, "blur", "blur", "accurate"));
            String field = pick(random, "dataId", "dataId", "groupName", "configDetail", "pageNo", "pageSize");
            query.put(
                    field,
                    field.startsWith("page") ? new Boundaries(random).integer(4) : GRAMMAR.sentence("pattern", random));
            return List.of(http("search-" + field, "GET", "/v3/admin/cs/config/list", query));
        });
        return Stream.concat(Stream.of(files), searches.limit(6)).toList();
    }

    /// Returns changes of a file, each followed by a read of its history. [NacosWireClient] resolves
    /// `$ENTRY0` to the id of the newest entry of that history, and `$FILE` to the id of the file.
    List<List<Step>> history() {
        var file = with(Map.of(), "dataId", "app.yaml", "group", "orders", "tenant", "$CASE");
        var type = pick(random, "yaml", "text");
        return Stream.generate(() -> List.of(
                        random.nextInt(4) == 0
                                ? http("removeFirst", "DELETE", "/v1/cs/configs", file)
                                : http(
                                        "publishFirst",
                                        "POST",
                                        "/v1/cs/configs",
                                        with(file, "content", pick(random, TEXTS), "type", type, "appName", "shop")),
                        historyRead(),
                        historyRead()))
                .limit(5)
                .toList();
    }

    private Step historyRead() {
        int version = random.nextInt(1, 4);
        String path = List.of("/v1", "/v2", "/v3/admin").get(version - 1) + "/cs/history";
        var tenant = with(Map.of(), version == 1 ? "tenant" : "namespaceId", "$CASE");
        var file = with(tenant, "dataId", rarely("other", "app.yaml"), version == 3 ? "groupName" : "group", "orders");
        var boundaries = new Boundaries(random);
        var page = with(file, "pageNo", boundaries.sometimes(1, () -> boundaries.integer(2)));
        page.put("pageSize", boundaries.sometimes(pick(random, 2, 10), () -> boundaries.integer(500)));
        Object entry = rarely(pick(random, -1L, 0L, Long.MAX_VALUE), "$ENTRY" + random.nextInt(2));
        return switch (random.nextInt(6)) {
            case 0, 1 ->
                version == 1
                        ? http("historyList", "GET", path, with(page, "search", "accurate"))
                        : http("historyList", "GET", path + "/list", page);
            case 2, 3 -> http("historyEntry", "GET", path, with(file, "nid", entry));
            case 4 -> http("historyPrevious", "GET", path + "/previous", with(file, "id", "$FILE"));
            default -> http("historyFiles", "GET", path + "/configs", tenant);
        };
    }

    /// Returns one write with a boundary value in one field, and a read of its effect.
    List<List<Step>> boundary() {
        var boundaries = new Boundaries(random);
        Predicate<String> mayChange = name -> !FIXED.contains(name) && !name.startsWith("preserved.");
        boolean isOverHttp = random.nextBoolean();
        if (random.nextInt(30) == 0) {
            return List.of(List.of(grpc("Future", true, Map.of()), grpc("HealthCheck", true, Map.of("future", 1))));
        }
        if (random.nextBoolean()) {
            var usual = with(Map.of(), "dataId", "app", "group", "orders", "tenant", "$CASE", "content", "a=1");
            var file = boundaries.inOneField(usual, mayChange, 128, 255);
            return List.of(List.of(
                    isOverHttp
                            ? http("publishFirst", "POST", "/v1/cs/configs", file)
                            : grpc("ConfigPublish", false, file),
                    grpc("ConfigQuery", true, with(file, "content", null))));
        }
        var service = with(Map.of(), "namespace", "$CASE", "groupName", "orders", "serviceName", "web");
        var usual = with(instance(isOverHttp ? "beating" : "connected"), "enabled", true, "healthy", true);
        var all = boundaries.inOneField(
                with(usual, "groupName", "orders", "serviceName", "web"), mayChange, 64, 512, 10_000, 65_535);
        service = with(service, "groupName", all.get("groupName"), "serviceName", all.get("serviceName"));
        var instance = with(all, "groupName", null, "serviceName", null);
        return List.of(List.of(
                isOverHttp
                        ? anyVersion("register", "POST", "/ns/instance", with(all, "namespaceId", "$CASE"))
                        : grpc("Instance", false, with(service, "type", "registerInstance", "instance", instance)),
                grpc("ServiceQuery", true, with(service, "cluster", ""))));
    }

    List<List<Step>> naming() {
        String kind = pick(random, "beating", "connected", "stored");
        return Stream.generate(() -> serviceCalls(kind)).limit(20).toList();
    }

    private List<Step> fileCalls() {
        String name = pick(random, "app.yaml", "app.yaml", "db.properties");
        String group = rarely("orders", "DEFAULT_GROUP");
        var file = with(Map.of(), "dataId", name, "group", group, "tenant", "$CASE");
        var second = with(Map.of(), "dataId", name, "group", group, "namespaceId", "$CASE");
        var third = with(Map.of(), "dataId", name, "groupName", group, "namespaceId", "$CASE");
        String text = rarely("", pick(random, TEXTS));
        String type = pick(random, null, "yaml", "json", "text", "properties", "toml");
        String md5 = rarely("", md5(pick(random, TEXTS)));
        String tag = rarely("blue", null);
        Step read = pick(
                random,
                grpc("ConfigQuery", true, with(file, "tag", tag)),
                http("getFileFirst", "GET", "/v1/cs/configs", with(file, "tag", tag)),
                http("getFileSecond", "GET", "/v2/cs/config", with(second, "tag", tag)),
                http("getFileThird", "GET", "/v3/client/cs/config", third));
        Step call = pick(
                random,
                grpc(
                        "ConfigPublish",
                        false,
                        with(
                                file,
                                "content",
                                text,
                                "additionMap",
                                with(Map.of(), "type", type, "tag", tag, "appName", rarely("shop", null)))),
                grpc("ConfigPublish", false, with(file, "content", text, "casMd5", md5)),
                http("publishFirst", "POST", "/v1/cs/configs", with(file, "content", text, "type", type, "tag", tag)),
                http("publishSecond", "POST", "/v2/cs/config", with(second, "content", text, "type", type)),
                http("publishThird", "POST", "/v3/admin/cs/config", with(third, "content", text, "type", type)),
                pick(
                        random,
                        grpc("ConfigRemove", false, file),
                        http("removeFirst", "DELETE", "/v1/cs/configs", file),
                        http("removeSecond", "DELETE", "/v2/cs/config", second),
                        http("removeThird", "DELETE", "/v3/admin/cs/config", third)),
                grpc(
                        "ConfigBatchListen",
                        true,
                        Map.of("listen", rarely(false, true), "configListenContexts", List.of(with(file, "md5", md5)))),
                new Step(
                        "listen",
                        true,
                        "POST",
                        "/v1/cs/configs/listener",
                        "Listening-Configs=" + String.join("%02", name, group, md5, "$CASE%01")));
        return List.of(call, read);
    }

    private List<Step> serviceCalls(String kind) {
        String group = rarely("orders", "DEFAULT_GROUP");
        String name = kind + rarely("-other", "");
        var service = with(Map.of(), "namespace", "$CASE", "groupName", group, "serviceName", name);
        var named = with(Map.of(), "namespaceId", "$CASE", "groupName", group, "serviceName", name);
        var instance = instance(kind);
        var address = with(
                named,
                "ip",
                instance.get("ip"),
                "port",
                instance.get("port"),
                "clusterName",
                instance.get("clusterName"),
                "ephemeral",
                instance.get("ephemeral"));
        var described = with(named);
        described.putAll(instance);
        String type = pick(random, "registerInstance", "registerInstance", "deregisterInstance");
        Step overHttp = type.equals("registerInstance")
                ? anyVersion("register", "POST", "/ns/instance", described)
                : anyVersion("deregister", "DELETE", "/ns/instance", address);
        var request = with(service, "type", type, "instance", instance);
        Step write = switch (kind) {
            case "beating" ->
                pick(
                        random,
                        overHttp,
                        overHttp,
                        overHttp,
                        http(
                                "beatFirst",
                                "PUT",
                                "/v1/ns/instance/beat",
                                with(address, "serviceName", group + "@@" + name)),
                        http("beatThird", "POST", "/v3/client/ns/instance", with(address, "heartBeat", true)));
            case "stored" -> pick(random, overHttp, grpc("PersistentInstance", false, request));
            default ->
                pick(
                        random,
                        grpc("Instance", false, request),
                        grpc(
                                "BatchInstance",
                                false,
                                with(
                                        service,
                                        "type",
                                        "batchRegisterInstance",
                                        "instances",
                                        List.of(instance, with(instance(kind), "port", 81)))));
        };
        Step all = grpc("ServiceQuery", true, with(service, "cluster", ""));
        if (!kind.equals("connected") && random.nextInt(8) == 0) {
            // An update has its own address, because the servers remember it for different times.
            var updated = with(described, "clusterName", "updated", "port", openPorts.get(2), "enabled", true);
            return List.of(
                    anyVersion("register", "POST", "/ns/instance", updated),
                    all,
                    http(
                            "update",
                            "PUT",
                            "/v1/ns/instance",
                            with(updated, "weight", pick(random, 0.25, 7.0), "enabled", random.nextBoolean())),
                    all);
        }
        return Stream.concat(Stream.of(write, all), serviceReads(service, named, address).stream())
                .toList();
    }

    private List<Step> serviceReads(
            Map<String, Object> service, Map<String, Object> named, Map<String, Object> address) {
        String clusters = pick(random, "", "", "east", "east,DEFAULT");
        boolean isHealthyOnly = random.nextBoolean();
        if (random.nextInt(6) == 0) {
            return List.of(
                    grpc("SubscribeService", true, with(service, "subscribe", true, "clusters", "")),
                    new Step("pushed", true, "PUSHED", "", ""));
        }
        return List.of(pick(
                random,
                grpc("ServiceQuery", true, with(service, "cluster", clusters, "healthyOnly", isHealthyOnly)),
                grpc("ServiceList", true, with(service, "pageNo", rarely(2, 1), "pageSize", 10)),
                http(
                        "listFirst",
                        "GET",
                        "/v1/ns/instance/list",
                        with(named, "clusters", clusters, "healthyOnly", isHealthyOnly)),
                anyVersion(
                        "list",
                        "GET",
                        "/ns/instance/list",
                        with(named, "healthyOnly", isHealthyOnly, "clusterName", "east", "clusters", "east")),
                http("instanceFirst", "GET", "/v1/ns/instance", address),
                http("service", "GET", "/v1/ns/service", named),
                http(
                        "services",
                        "GET",
                        pick(random, "/v1", "/v2") + "/ns/service/list",
                        with(named, "serviceName", null, "pageNo", 1, "pageSize", 10)),
                pick(
                        random,
                        new Step("pushed", true, "PUSHED", "", ""),
                        grpc("HealthCheck", true, Map.of()),
                        http(
                                "nodes",
                                "GET",
                                pick(random, "/v2", "/v3/admin") + "/core/cluster/node/list",
                                with(
                                        Map.of(),
                                        "state",
                                        pick(random, null, "up", "DOWN", "odd"),
                                        "address",
                                        pick(random, null, "127.", "10."))))));
    }

    private Map<String, Object> instance(String kind) {
        // The long timeouts keep an instance registered without heartbeats.
        var metadata = with(
                Map.of(),
                "preserved.heart.beat.timeout",
                "600000",
                "preserved.ip.delete.timeout",
                "600000",
                "preserved.heart.beat.interval",
                pick(random, "5000", "2000"),
                "zone",
                pick(random, "", "a", "中,="));
        // An address stays in one cluster, because only Althing can list it in several at once.
        int address = random.nextInt(2);
        return with(
                Map.of(),
                "ip",
                "127.0.0.1",
                "port",
                openPorts.get(address),
                "clusterName",
                address == 0 ? "DEFAULT" : "east",
                "weight",
                pick(random, 1.0, 1.0, 0.0, 0.5, 3.0, 10_000.0),
                "enabled",
                rarely(false, true),
                // In Nacos, a probe or a heartbeat would heal the other kinds of instances.
                "healthy",
                !kind.equals("connected") || rarely(false, true),
                "ephemeral",
                !kind.equals("stored"),
                "metadata",
                metadata);
    }

    private <T> T rarely(T rare, T usual) {
        return random.nextInt(7) == 0 ? rare : usual;
    }

    private Step anyVersion(String name, String method, String path, Map<String, Object> parameters) {
        return pick(
                random,
                http(name + "First", method, "/v1" + path, parameters),
                http(name + "Second", method, "/v2" + path, parameters),
                http(name + "Third", method, "/v3/client" + path, parameters));
    }

    static Step http(String name, String method, String path, Map<String, Object> parameters) {
        var query = new StringJoiner("&", path + "?", "");
        parameters.forEach((key, value) -> query.add(key + "="
                + URLEncoder.encode(value instanceof Map ? HttpResults.json(value) : value.toString(), UTF_8)));
        return new Step(name, method.equals("GET"), method, query.toString().replace("%24", "$"), "");
    }

    private static Step grpc(String type, boolean isRead, Map<String, Object> fields) {
        return new Step(type, isRead, "GRPC", type + "Request", HttpResults.json(fields));
    }

    /// Returns a copy with more pairs of a name and a value. A null value removes the name.
    private static Map<String, Object> with(Map<String, Object> fields, Object... pairs) {
        Map<String, Object> copy = new TreeMap<>(fields);
        for (int i = 0; i < pairs.length; i += 2) {
            copy.put((String) pairs[i], pairs[i + 1]);
        }
        copy.values().removeIf(Objects::isNull);
        return copy;
    }

    private static String md5(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
