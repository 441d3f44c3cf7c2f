package io.althing.feature.kubernetes.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.platform.program.Regex;
import io.althing.platform.program.Steps;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The compiled patterns, rules and paths of one version of a definition. Any thread.
final class SchemaPrograms {
    private final JsonNode root;
    private final Steps compileSteps = new Steps("compiling the patterns and rules");
    private final Map<String, Regex> patterns = new HashMap<>();
    private final IdentityHashMap<JsonNode, ValidationRule> rules = new IdentityHashMap<>();
    private final Map<String, JsonPath> paths = new ConcurrentHashMap<>();

    SchemaPrograms(JsonNode root) {
        this.root = root;
    }

    /// The lock guards the compiled programs and their steps.
    ///
    /// @throws ProgramException if it is not valid, or all programs together are too large
    synchronized Regex pattern(String text) {
        return patterns.computeIfAbsent(text, _ -> Regex.compile(text, compileSteps));
    }

    /// @param source an element of the schema's `x-kubernetes-validations`
    /// @throws CelException if it is not valid
    synchronized ValidationRule rule(JsonNode source, JsonNode schema) {
        return rules.computeIfAbsent(
                source, _ -> new ValidationRule(source, isRoot(schema) ? asEmbedded(schema) : schema, compileSteps));
    }

    JsonPath path(String text) {
        return paths.computeIfAbsent(text, JsonPath::parse);
    }

    @SuppressWarnings("ReferenceEquality") // An equal schema further down is not the root.
    boolean isRoot(JsonNode schema) {
        return schema == root;
    }

    /// Rules of the root see `apiVersion`, `kind` and `metadata`, whether or not the schema has
    /// them.
    private static JsonNode asEmbedded(JsonNode schema) {
        ObjectNode copy = ObjectJson.object().put("x-kubernetes-embedded-resource", true);
        schema.properties().forEach(each -> copy.putIfAbsent(each.getKey(), each.getValue()));
        return copy;
    }
}
