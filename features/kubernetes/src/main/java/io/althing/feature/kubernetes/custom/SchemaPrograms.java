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

/// Caches the compiled regular expressions, CEL rules and JSONPaths of one version of a
/// CustomResourceDefinition. Thread-safe.
final class SchemaPrograms {
    private final JsonNode root;
    private final Steps compileSteps = new Steps("compiling the patterns and rules");
    private final Map<String, Regex> patterns = new HashMap<>();
    private final IdentityHashMap<JsonNode, ValidationRule> rules = new IdentityHashMap<>();
    private final Map<String, JsonPath> paths = new ConcurrentHashMap<>();

    SchemaPrograms(JsonNode root) {
        this.root = root;
    }

    /// Returns a compiled regular expression. The lock guards the caches and the shared budget of
    /// compile steps.
    ///
    /// @throws ProgramException if the pattern is invalid, or the budget for all patterns and rules
    ///     is used up
    synchronized Regex pattern(String text) {
        return patterns.computeIfAbsent(text, _ -> Regex.compile(text, compileSteps));
    }

    /// Returns a compiled CEL rule.
    ///
    /// @param source an element of the schema's `x-kubernetes-validations`
    /// @throws CelException if the rule is invalid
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

    /// Returns a copy of the root schema that is marked as an embedded resource. Rules at the root
    /// can then use `apiVersion`, `kind` and `metadata`, even if the schema does not declare them.
    private static JsonNode asEmbedded(JsonNode schema) {
        ObjectNode copy = ObjectJson.object().put("x-kubernetes-embedded-resource", true);
        schema.properties().forEach(each -> copy.putIfAbsent(each.getKey(), each.getValue()));
        return copy;
    }
}
