package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.JsonServer.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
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
        List<JsonObject> keys,
        List<JsonObject> sessions,
        List<JsonObject> queries,
        List<JsonObject> policies,
        List<JsonObject> roles,
        List<JsonObject> tokens,
        List<JsonObject> registrations) {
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
    Predicate<JsonObject> outlivesItsSession() {
        Set<String> releasing = sessions.stream()
                .filter(session -> !text(session, "Behavior").equals("delete"))
                .map(session -> text(session, "ID"))
                .collect(Collectors.toSet());
        return key -> text(key, "Session").isEmpty() || releasing.contains(text(key, "Session"));
    }

    /// Returns the elements of a JSON array or the values of a JSON object. The list is empty for
    /// any other value.
    static List<JsonObject> objects(@Nullable JsonElement all) {
        Collection<JsonElement> elements = all instanceof JsonArray list
                ? list.asList()
                : all instanceof JsonObject map ? map.asMap().values() : List.of();
        return elements.stream().map(JsonElement::getAsJsonObject).toList();
    }

    /// Returns a copy with only the named fields. Fields with empty values are dropped, because
    /// versions of Consul write those in different ways.
    static JsonObject pick(JsonObject object, String... names) {
        var picked = new JsonObject();
        for (String name : names) {
            JsonElement value = object.get(name);
            // Keep empty values inside metadata, where they are the user's data.
            if (value instanceof JsonObject inner && !name.endsWith("Meta")) {
                value = pick(inner, inner.keySet().toArray(String[]::new));
            }
            if (value != null
                    && !Set.of("null", "\"\"", "false", "0", "[]", "{}").contains(value.toString())) {
                picked.add(name, value);
            }
        }
        return picked;
    }
}
