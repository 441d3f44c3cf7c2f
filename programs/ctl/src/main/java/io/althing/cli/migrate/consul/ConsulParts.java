package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.consul.ConsulData.pick;
import static io.althing.cli.migrate.consul.ConsulData.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.althing.cli.migrate.Part;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The parts of a Consul migration for keys, prepared queries and the catalog. In each part,
/// `essence` reduces an item to the fields that must be equal in the source and the cluster.
final class ConsulParts {
    private ConsulParts() {}

    record Entries(List<JsonObject> items, ConsulHttp target) implements Part<JsonObject> {
        static JsonObject essence(JsonObject key) {
            return pick(key, "Key", "Flags", "Value");
        }

        @Override
        public String kind() {
            return "keys";
        }

        @Override
        public String nameOf(JsonObject key) {
            return text(key, "Key");
        }

        @Override
        public long sizeBytes(JsonObject key) {
            return (long) text(key, "Key").length() + text(key, "Value").length();
        }

        @Override
        public List<Match> compare(List<JsonObject> batch) throws IOException {
            List<Optional<JsonElement>> found = target.getAll(batch.stream()
                    .map(key -> "kv/" + ConsulHttp.encoded(nameOf(key)))
                    .toList());
            // Compare as strings, because Gson may compare numbers as doubles, which cannot hold all digits of a
            // key's 64-bit flags.
            return IntStream.range(0, batch.size())
                    .mapToObj(i -> found.get(i)
                            .map(list ->
                                    essence(ConsulData.objects(list).getFirst()).toString())
                            .map(key -> Match.of(true, key.equals(batch.get(i).toString())))
                            .orElse(Match.MISSING))
                    .toList();
        }

        @Override
        public void write(List<JsonObject> batch) throws IOException {
            var operations = new JsonArray();
            for (JsonObject key : batch) {
                JsonObject set = key.deepCopy();
                set.addProperty("Verb", "set");
                var operation = new JsonObject();
                operation.add("KV", set);
                operations.add(operation);
            }
            target.send("PUT", "txn", operations);
        }
    }

    record Queries(List<JsonObject> items, ConsulHttp target) implements Part<JsonObject> {
        static JsonObject essence(JsonObject query) {
            return pick(query, "Name", "Template", "Service", "DNS");
        }

        @Override
        public String kind() {
            return "prepared queries";
        }

        @Override
        public String nameOf(JsonObject query) {
            return text(query, "Name");
        }

        /// Returns whether a query can be identified by its name. A template counts even with an
        /// empty name, which Consul allows for one template.
        static boolean isNamed(JsonObject query) {
            return essence(query).has("Name") || essence(query).has("Template");
        }

        private Optional<JsonObject> find(List<JsonObject> known, JsonObject query) {
            return known.stream()
                    .filter(each -> isNamed(each) && nameOf(each).equalsIgnoreCase(nameOf(query)))
                    .findFirst();
        }

        @Override
        public List<Match> compare(List<JsonObject> batch) throws IOException {
            List<JsonObject> known = target.list("query");
            return batch.stream()
                    .map(query -> find(known, query)
                            .map(found -> Match.of(true, essence(found).equals(query)))
                            .orElse(Match.MISSING))
                    .toList();
        }

        @Override
        public void write(List<JsonObject> batch) throws IOException {
            List<JsonObject> known = target.list("query");
            for (JsonObject query : batch) {
                String id =
                        find(known, query).map(found -> "/" + text(found, "ID")).orElse("");
                target.send(id.isEmpty() ? "POST" : "PUT", "query" + id, query);
            }
        }
    }

    /// The external nodes, which have no agent, with their services and checks.
    ///
    /// @param items the registrations, each with a node and at most one service or check. Services
    ///     come before checks.
    record Registrations(List<JsonObject> items, ConsulHttp target) implements Part<JsonObject> {
        static JsonObject essence(JsonObject registration) {
            JsonObject essence = pick(registration, "Node", "Address", "TaggedAddresses", "NodeMeta");
            if (registration.get("Service") instanceof JsonObject service) {
                essence.add(
                        "Service",
                        pick(
                                service,
                                "ID",
                                "Service",
                                "Tags",
                                "Address",
                                "Port",
                                "Meta",
                                "Weights",
                                "TaggedAddresses",
                                "EnableTagOverride"));
            } else if (registration.get("Check") instanceof JsonObject check) {
                essence.add("Check", pick(check, "CheckID", "Name", "Status", "Notes", "ServiceID"));
            }
            return essence;
        }

        @Override
        public String kind() {
            return "external nodes, services, checks";
        }

        @Override
        public String nameOf(JsonObject item) {
            return text(item, "Node")
                    + (item.get("Service") instanceof JsonObject service ? " service " + text(service, "ID") : "")
                    + (item.get("Check") instanceof JsonObject check ? " check " + text(check, "CheckID") : "");
        }

        @Override
        public List<Match> compare(List<JsonObject> batch) throws IOException {
            Map<String, JsonObject> known = new TreeMap<>();
            for (String node :
                    batch.stream().map(item -> text(item, "Node")).distinct().toList()) {
                target.registrationsOf(node).stream()
                        .map(Registrations::essence)
                        .forEach(each -> known.put(nameOf(each), each));
            }
            return batch.stream()
                    .map(item -> Match.of(known.containsKey(nameOf(item)), item.equals(known.get(nameOf(item)))))
                    .toList();
        }

        @Override
        public void write(List<JsonObject> batch) throws IOException {
            for (JsonObject item : batch) {
                target.send("PUT", "catalog/register", item);
            }
        }
    }
}
