package io.althing.compatibility.consul.migration;

import static io.althing.compatibility.consul.SecuredServer.MANAGEMENT;
import static io.althing.compatibility.consul.migration.MigrationCases.encoded;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.althing.compatibility.consul.SecuredServer;
import java.time.OffsetDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/// Reads the data of a real Consul or of a member through Consul's API. The name of each item begins
/// with its kind, as in `key app/a`. An item has all fields that are neither empty nor generated.
final class ConsulContents {
    /// The fields that each server generates, or derives from other fields.
    private static final Set<String> GENERATED =
            Set.of("CreateIndex", "ModifyIndex", "CreateTime", "Hash", "ServiceTags", "Interval", "Timeout");

    private static final Set<String> EMPTY = Set.of("null", "\"\"", "false", "0", "[]", "{}");
    private static final List<String> HEALTH = List.of("passing", "warning", "critical");

    private ConsulContents() {}

    /// @param secrets the secrets of Consul's tokens, by their accessor IDs
    static Map<String, JsonObject> everything(SecuredServer server, Map<String, String> secrets) {
        Map<String, JsonObject> all = keys(server);
        all.putAll(catalog(server));
        for (JsonObject query : list(server, "query")) {
            String id = query.remove("ID").getAsString();
            all.put("query " + (query.has("Name") || query.has("Template") ? text(query, "Name") : id), query);
        }
        for (JsonObject policy : list(server, "acl/policies")) {
            // Each version has its own built-in policies.
            if (!text(policy, "ID").startsWith("00000000-")) {
                all.put("policy " + text(policy, "Name"), get(server, "acl/policy/" + text(policy, "ID")));
            }
        }
        list(server, "acl/roles").forEach(role -> all.put("role " + text(role, "Name"), role));
        for (JsonObject listed : list(server, "acl/tokens")) {
            String id = text(listed, "AccessorID");
            all.put("token " + id, token(server, id, secrets.getOrDefault(id, "")));
        }
        return all;
    }

    /// Logs in with the secret, and records which keys the token may read.
    private static JsonObject token(SecuredServer server, String id, String secret) {
        boolean isAnonymous = secret.equals("anonymous");
        JsonObject token = isAnonymous
                ? get(server, "acl/token/" + id)
                : reduced(JsonParser.parseString(server.ok(secret, "GET acl/token/self")));
        if (token.has("ExpirationTime")) {
            var end = OffsetDateTime.parse(text(token, "ExpirationTime"));
            token.addProperty("ExpirationTime", end.toInstant().toEpochMilli());
        }
        for (String key : MigrationCases.RULED_KEYS) {
            int status = server.send(isAnonymous ? "" : secret, "GET kv/" + key).statusCode();
            token.addProperty("may read " + key, status != 403);
        }
        return token;
    }

    static Map<String, JsonObject> keys(SecuredServer server) {
        Map<String, JsonObject> keys = new TreeMap<>();
        for (JsonObject key : list(server, "kv/?recurse")) {
            // Gson would compare numbers as doubles, which have fewer than 64 bits.
            key.addProperty("Flags", text(key, "Flags"));
            if (text(key, "Value").length() > 1_000) {
                // A hash keeps the report of a difference short.
                key.addProperty(
                        "Value",
                        "hash " + UUID.nameUUIDFromBytes(text(key, "Value").getBytes(UTF_8)));
            }
            keys.put("key " + text(key, "Key"), key);
        }
        return keys;
    }

    private static Map<String, JsonObject> catalog(SecuredServer server) {
        Map<String, JsonObject> all = new TreeMap<>();
        for (JsonObject node : list(server, "catalog/nodes")) {
            String name = text(node, "Node");
            all.put("node " + name, node);
            if (get(server, "catalog/node/" + encoded(name)).get("Services") instanceof JsonObject services) {
                services.asMap().forEach((id, service) -> {
                    service.getAsJsonObject().addProperty("Node", name);
                    all.put("service " + name + " " + id, service.getAsJsonObject());
                });
            }
            for (JsonObject check : list(server, "health/node/" + encoded(name))) {
                // The type follows from the definition.
                check.remove("Type");
                all.put("check " + name + " " + text(check, "CheckID"), check);
            }
        }
        return all;
    }

    /// Returns the copies or the originals of a registry by their ports, as a caller sees them.
    static Map<String, JsonObject> instances(SecuredServer server, boolean wantsCopies) {
        var catalog = catalog(server);
        Map<String, JsonObject> instances = new TreeMap<>();
        catalog.forEach((name, item) -> {
            if (!name.startsWith("service ") || text(item, "Service").equals("consul")) {
                return;
            }
            JsonObject instance = item.deepCopy();
            JsonObject metadata = instance.has("Meta") ? instance.getAsJsonObject("Meta") : new JsonObject();
            if ((metadata.remove("althing-migration") != null) != wantsCopies) {
                return;
            }
            instance.add("Meta", metadata);
            instance.asMap().keySet().removeAll(Set.of("TaggedAddresses", "EnableTagOverride"));
            instance.asMap().keySet().removeAll(wantsCopies ? Set.of("ID", "Node") : Set.of());
            instance.asMap()
                    .putIfAbsent(
                            "Address", catalog.get("node " + text(item, "Node")).get("Address"));
            int worst = catalog.values().stream()
                    .filter(check -> check.has("CheckID") && text(check, "Node").equals(text(item, "Node")))
                    .filter(check ->
                            !check.has("ServiceID") || check.get("ServiceID").equals(item.get("ID")))
                    .mapToInt(check -> HEALTH.indexOf(text(check, "Status")))
                    .max()
                    .orElse(0);
            instance.addProperty("health", HEALTH.get(worst));
            String port = "port " + text(item, "Port");
            instances.put(instances.containsKey(port) ? port + " again" : port, instance);
        });
        return instances;
    }

    static List<JsonObject> list(SecuredServer server, String path) {
        return read(server, path) instanceof JsonArray all
                ? all.asList().stream().map(ConsulContents::reduced).toList()
                : List.of();
    }

    static JsonObject get(SecuredServer server, String path) {
        return read(server, path) instanceof JsonObject found ? reduced(found) : new JsonObject();
    }

    private static JsonElement read(SecuredServer server, String path) {
        var response = server.send(MANAGEMENT, "GET " + path);
        if (response.statusCode() != 200 && response.statusCode() != 404) {
            throw new IllegalStateException(path + ": " + response.body());
        }
        return JsonParser.parseString(response.statusCode() == 200 ? response.body() : "null");
    }

    static String text(JsonObject item, String field) {
        return item.has(field) ? item.get(field).getAsString() : "";
    }

    /// Removes the empty and the generated fields, except within the maps that users fill. Sorts the
    /// links of tokens and roles, whose order has no meaning.
    private static JsonObject reduced(JsonElement object) {
        var reduced = new JsonObject();
        object.getAsJsonObject().asMap().forEach((name, given) -> {
            JsonElement value = given;
            if (given.isJsonObject() && !name.matches(".*Meta|TaggedAddresses")) {
                value = reduced(given);
            } else if (given instanceof JsonArray links && name.matches("Policies|Roles|ServiceIdentities")) {
                var sorted = new JsonArray();
                links.asList().stream()
                        .map(ConsulContents::reduced)
                        .sorted(Comparator.comparing(JsonObject::toString))
                        .forEach(sorted::add);
                value = sorted;
            }
            if (!GENERATED.contains(name) && !EMPTY.contains(value.toString())) {
                reduced.add(name, value);
            }
        });
        return reduced;
    }
}
