package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.JsonServer.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The data that was read from a Consul source. Each object has the format of Consul's HTTP API.
///
/// @param registrations the catalog entries, each with `Node` and `Address`, and optionally a
///     `Service` or a `Check`
record ConsulData(
        List<ObjectNode> keys,
        List<ObjectNode> sessions,
        List<ObjectNode> queries,
        List<ObjectNode> policies,
        List<ObjectNode> roles,
        List<ObjectNode> tokens,
        List<ObjectNode> registrations) {
    ConsulData() {
        this(
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>());
    }

    /// Returns a test for whether a key survives the end of the session that holds it. The test is
    /// false if the session is unknown: it has ended since the key was read, and may have deleted
    /// the key.
    Predicate<ObjectNode> outlivesItsSession() {
        Set<String> releasing = sessions.stream()
                .filter(session -> !text(session, "Behavior").equals("delete"))
                .map(session -> text(session, "ID"))
                .collect(Collectors.toSet());
        return key -> text(key, "Session").isEmpty() || releasing.contains(text(key, "Session"));
    }

    /// Returns whether the name of a key had bytes that are not UTF-8. Consul accepts such a name in a
    /// URL, but shows the replacement character for these bytes, so the real name is unknown.
    static boolean isGarbled(String key) {
        return key.contains("\uFFFD");
    }

    /// Returns the elements of a JSON array or the values of a JSON object. The list is empty for
    /// any other value.
    static List<ObjectNode> objects(@Nullable JsonNode all) {
        return all == null
                ? List.of()
                : all.valueStream().map(JsonTrees::asObject).toList();
    }

    /// Returns a copy with only the named fields. Fields with empty values are dropped, because
    /// versions of Consul write those in different ways.
    static ObjectNode pick(ObjectNode object, String... names) {
        var picked = JsonTrees.object();
        for (String name : names) {
            JsonNode value = object.get(name);
            // Keep empty values where they are the user's data. For example, a missing weight means 1, not 0.
            if (value instanceof ObjectNode inner && !name.matches(".*Meta|TaggedAddresses|Weights")) {
                value = pick(inner, JsonTrees.names(inner).toArray(String[]::new));
            }
            if (value != null
                    && !Set.of("null", "\"\"", "false", "0", "[]", "{}").contains(JsonTrees.write(value))) {
                picked.set(name, value);
            }
        }
        return picked;
    }
}
