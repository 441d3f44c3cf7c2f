package io.althing.compatibility.nacos.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.compatibility.HttpResults;
import java.net.URLEncoder;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The client of Nacos' HTTP API that writes and reads both Nacos and the cluster. It shares no code
/// with the migration.
record NacosSide(int port) {
    static final String FILE = "/v3/admin/cs/config";
    static final String FIRST_FILE = "/v1/cs/configs";
    static final String TENANT = "/v3/admin/core/namespace";
    static final String INSTANCE = "/v3/admin/ns/instance";

    private static final int SHOWN_LENGTH_MAX = 100;

    /// A request. Its parameter `betaIps` is sent as a header.
    record Call(String method, String path, Map<String, String> parameters) {}

    /// The names of a file or of a service.
    record Name(String tenant, String group, String name) {
        /// Returns the names as parameters, with their spellings in versions 1 and 3 of the API.
        Map<String, String> with(Map<String, String> more) {
            Map<String, String> all = new TreeMap<>(more);
            all.putAll(Map.of("tenant", tenant, "namespaceId", tenant, "group", group, "groupName", group));
            return all;
        }

        Call file(String method, String path, Map<String, String> more) {
            Map<String, String> all = with(more);
            all.put("dataId", name);
            return new Call(method, path, all);
        }

        Call service(String method, String path, Map<String, String> more) {
            Map<String, String> all = with(more);
            all.put("serviceName", name);
            return new Call(method, path, all);
        }

        @Override
        public String toString() {
            return tenant + "/" + group + "/" + name;
        }
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    Map<String, Object> send(Call call) {
        Map<String, String> parameters = new TreeMap<>(call.parameters());
        String betaIps = parameters.remove("betaIps");
        String form = parameters.entrySet().stream()
                .map(each -> each.getKey() + "=" + URLEncoder.encode(each.getValue(), UTF_8))
                .collect(Collectors.joining("&"));
        boolean hasBody = call.method().equals("POST");
        return HttpResults.send(
                call.method(),
                "http://" + address() + "/nacos" + call.path() + (hasBody ? "" : "?" + form),
                hasBody ? form : "",
                "Content-Type",
                "application/x-www-form-urlencoded",
                betaIps == null ? "Accept" : "betaIps",
                betaIps == null ? "*/*" : betaIps);
    }

    /// Sends calls that must all succeed.
    void write(List<Call> calls) {
        for (Call call : calls) {
            Map<String, Object> result = send(call);
            assertThat(result.get("status"))
                    .as(() -> "%.1000s: %s".formatted(call, result))
                    .isEqualTo(200);
        }
    }

    /// Returns the `data` of a response, or null if there is no such resource.
    private Object data(Call call) {
        Map<String, Object> result = send(call);
        assertThat(result.get("status")).as("%s: %s", call, result).isIn(200, 404);
        return result.get("body") instanceof Map<?, ?> body ? body.get("data") : null;
    }

    private static List<? extends Map<?, ?>> objects(Object list) {
        return list instanceof List<?> all
                ? all.stream().<Map<?, ?>>map(each -> (Map<?, ?>) each).toList()
                : List.of();
    }

    /// Selects fields of an object as texts. A missing field is empty, and a long one is shortened.
    private static Map<String, Object> fields(Map<?, ?> object, String... names) {
        Map<String, Object> fields = new TreeMap<>();
        for (String name : names) {
            String text = Objects.toString(object.get(name), "");
            fields.put(
                    name,
                    text.length() <= SHOWN_LENGTH_MAX
                            ? text
                            : "%.20s (length %d, hash %d)".formatted(text, text.length(), text.hashCode()));
        }
        return fields;
    }

    /// Returns the tenants that an operator has named. The cluster lists the others under their ids.
    Map<String, Object> tenants() {
        Map<String, Object> tenants = new TreeMap<>();
        for (Map<?, ?> each : objects(data(new Call("GET", TENANT + "/list", Map.of())))) {
            if (!each.get("namespace").equals(each.get("namespaceShowName"))) {
                tenants.put(each.get("namespace").toString(), fields(each, "namespaceShowName", "namespaceDesc"));
            }
        }
        return tenants;
    }

    /// Returns all files that these tenants list.
    Map<String, Object> files(Collection<String> tenants) {
        Map<String, Object> files = new TreeMap<>();
        for (String tenant : tenants) {
            var query = Map.of("namespaceId", tenant, "search", "accurate", "pageNo", "1", "pageSize", "500");
            var page = (Map<?, ?>) data(new Call("GET", FILE + "/list", query));
            for (Map<?, ?> each : objects(page.get("pageItems"))) {
                var name = new Name(tenant, (String) each.get("groupName"), (String) each.get("dataId"));
                if (data(name.file("GET", FILE, Map.of())) instanceof Map<?, ?> file) {
                    files.put(
                            name.toString(),
                            fields(file, "content", "md5", "type", "appName", "desc", "encryptedDataKey"));
                }
            }
        }
        return files;
    }

    /// Returns the beta releases of these files, and what clients receive with each tag and without one.
    Map<String, Object> releases(Collection<Name> files, List<String> tags) {
        Map<String, Object> releases = new TreeMap<>();
        for (Name name : files) {
            if (data(name.file("GET", FIRST_FILE, Map.of("beta", "true"))) instanceof Map<?, ?> beta) {
                Map<String, Object> fields = fields(beta, "content");
                fields.put(
                        "betaIps",
                        HttpResults.sorted(
                                List.of(beta.get("betaIps").toString().split(","))));
                releases.put(name + " as beta", fields);
            }
            for (String tag : tags) {
                Map<String, Object> served = send(name.file("GET", FIRST_FILE, Map.of("tag", tag)));
                if (!served.get("status").equals(404)) {
                    releases.put(name + " for " + tag, fields(served, "status", "content-md5", "encrypted-data-key"));
                }
            }
        }
        return releases;
    }

    /// Returns the instances of these services, without the metadata that a copy has of its own.
    Map<String, Object> instances(Collection<Name> services, List<String> clusters) {
        Map<String, Object> instances = new TreeMap<>();
        for (Name service : services) {
            for (String cluster : clusters) {
                Call list = service.service("GET", INSTANCE + "/list", Map.of("clusterName", cluster));
                for (Map<?, ?> each : objects(data(list))) {
                    Map<String, Object> fields = fields(each, "weight");
                    Map<Object, Object> metadata = new TreeMap<>((Map<?, ?>) each.get("metadata"));
                    metadata.keySet().removeIf(key -> key.toString().matches("althing-migration.*|preserved\\..*"));
                    fields.put("metadata", metadata);
                    fields.put("state", "healthy=" + each.get("healthy") + " enabled=" + each.get("enabled"));
                    String key = key(service, cluster, each.get("ip"), each.get("port"));
                    // A copy beside its original would have the same key.
                    instances.merge(key, fields, List::of);
                }
            }
        }
        return instances;
    }

    static String key(Name service, String cluster, Object host, Object port) {
        return service + " in " + cluster + " at " + host + ":" + port;
    }
}
