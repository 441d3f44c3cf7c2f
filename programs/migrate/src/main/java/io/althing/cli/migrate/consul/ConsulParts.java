package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.JsonServer.text;
import static io.althing.cli.migrate.consul.ConsulData.pick;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.engine.Part;
import io.althing.cli.migrate.engine.Part.Match;
import io.althing.cli.migrate.engine.Waits;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The parts of a Consul migration for keys, prepared queries and the catalog. [#key], [#query] and
/// [#registration] reduce an item to the fields that must be equal in the source and the cluster.
final class ConsulParts {
    /// The cluster limits the size of a check, so a longer output is cut. Consul's agents keep only 4 KiB.
    private static final int OUTPUT_LENGTH_MAX = 8_192;

    private static final int NAME_LENGTH_MAX = 255;

    private ConsulParts() {}

    static ObjectNode key(ObjectNode key) {
        return pick(key, "Key", "Flags", "Value");
    }

    static Part<ObjectNode> keys(List<ObjectNode> keys, ConsulHttp target) {
        return Part.of(
                        "keys",
                        keys,
                        (ObjectNode key) -> text(key, "Key"),
                        batch -> Waits.each(batch, ConsulHttp.REQUESTS_MAX, key -> compare(key, target)),
                        batch -> {
                            List<ObjectNode> sets =
                                    batch.stream().map(ObjectNode::deepCopy).toList();
                            sets.forEach(set -> set.put("Verb", "set"));
                            if (target.transact(sets).errors() instanceof Map<Integer, String> errors
                                    && !errors.isEmpty()) {
                                throw new IOException("the cluster has refused keys: " + errors.values());
                            }
                        })
                .inBatchesOf(
                        ConsulHttp.OPERATIONS_MAX,
                        key -> (long) text(key, "Key").length()
                                + text(key, "Value").length());
    }

    /// Compares the keys as JSON text, so that equal numbers match whichever type of node holds them.
    private static Match compare(ObjectNode key, ConsulHttp target) throws IOException {
        List<ObjectNode> found = target.list("kv/" + ConsulHttp.encoded(text(key, "Key")));
        return Match.of(
                found.stream().findFirst(), each -> JsonTrees.write(key(each)).equals(JsonTrees.write(key)));
    }

    static ObjectNode query(ObjectNode query) {
        return pick(query, "Name", "Template", "Service", "DNS");
    }

    /// Returns whether a query can be identified by its name. A template counts even with an empty
    /// name, which Consul allows for one template.
    static boolean isNamed(ObjectNode query) {
        return query(query).has("Name") || query(query).has("Template");
    }

    private static Optional<ObjectNode> namesake(ObjectNode query, ConsulHttp target) throws IOException {
        return target.list("query").stream()
                .filter(each -> isNamed(each) && text(each, "Name").equalsIgnoreCase(text(query, "Name")))
                .findFirst();
    }

    static Part<ObjectNode> queries(List<ObjectNode> queries, ConsulHttp target) {
        return Part.single(
                "prepared queries",
                queries,
                query -> text(query, "Name"),
                query -> Match.of(namesake(query, target), found -> query(found).equals(query)),
                query -> {
                    String id = namesake(query, target)
                            .map(found -> "/" + text(found, "ID"))
                            .orElse("");
                    target.send(id.isEmpty() ? "POST" : "PUT", "query" + id, query);
                });
    }

    static ObjectNode registration(ObjectNode registration) {
        ObjectNode essence = pick(registration, "ID", "Node", "Address", "TaggedAddresses", "NodeMeta");
        if (registration.get("Service") instanceof ObjectNode service) {
            essence.set(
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
        } else if (registration.get("Check") instanceof ObjectNode check) {
            ObjectNode kept = pick(check, "CheckID", "Name", "Status", "Output", "Notes", "ServiceID");
            String output = text(kept, "Output");
            if (output.codePointCount(0, output.length()) > OUTPUT_LENGTH_MAX) {
                kept.put("Output", output.substring(0, output.offsetByCodePoints(0, OUTPUT_LENGTH_MAX)));
            }
            essence.set("Check", kept);
        }
        return essence;
    }

    /// The output of a check is copied but not compared, because it can change with each run of the check.
    private static ObjectNode withoutOutput(ObjectNode registration) {
        ObjectNode copy = registration.deepCopy();
        if (copy.get("Check") instanceof ObjectNode check) {
            check.remove("Output");
        }
        return copy;
    }

    /// Returns whether the cluster accepts the names of a registration. Consul itself has no limits for them.
    static boolean hasValidNames(ObjectNode registration) {
        JsonNode service = JsonServer.field(registration, "Service");
        return Stream.of(
                        text(registration, "Node"),
                        text(registration, "Address"),
                        text(service, "Service"),
                        text(service, "ID"),
                        text(JsonServer.field(registration, "Check"), "CheckID"))
                .allMatch(
                        name -> name.length() <= NAME_LENGTH_MAX && name.chars().noneMatch(Character::isISOControl));
    }

    static String nameOf(ObjectNode item) {
        return text(item, "Node")
                + (item.get("Service") instanceof ObjectNode service ? " service " + text(service, "ID") : "")
                + (item.get("Check") instanceof ObjectNode check ? " check " + text(check, "CheckID") : "");
    }

    /// Returns the part for the external nodes, which have no agent.
    ///
    /// @param items each has a node and at most one service or check. Services come before checks
    static Part<ObjectNode> registrations(List<ObjectNode> items, ConsulHttp target) {
        return Part.single(
                "external nodes, services, checks",
                items,
                ConsulParts::nameOf,
                item -> target.registrationsOf(text(item, "Node")).stream()
                        .map(ConsulParts::registration)
                        .filter(each -> nameOf(each).equals(nameOf(item)))
                        .map(found -> Match.of(true, withoutOutput(found).equals(withoutOutput(item))))
                        .findFirst()
                        .orElse(Match.MISSING),
                item -> target.send("PUT", "catalog/register", item));
    }
}
