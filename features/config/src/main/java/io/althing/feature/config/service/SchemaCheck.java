package io.althing.feature.config.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.harrel.jsonschema.JsonSchemaException;
import dev.harrel.jsonschema.ValidatorFactory;
import dev.harrel.jsonschema.providers.JacksonNode;
import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.program.ProgramException;
import io.althing.platform.program.Steps;
import java.math.BigDecimal;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.constructor.StandardConstructor;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/// Validates JSON, YAML and properties files against a JSON Schema. A properties file is treated as
/// one object whose members are its items. An item is converted to a number or a boolean if the
/// schema requires that type.
final class SchemaCheck {
    private static final JacksonNode.Factory NODES = new JacksonNode.Factory();
    private static final int FINDINGS_MAX = 10;
    private static final int FINDING_LENGTH_MAX = 300;

    private SchemaCheck() {}

    /// Checks that a text is a usable JSON Schema.
    ///
    /// @throws IllegalArgumentException if it is not; the message continues a sentence whose
    ///     subject is the schema
    static void checkSchema(String schema) {
        try {
            var steps = new Steps("the JSON Schema");
            validators(steps).createValidator().registerSchema(parse(schema, steps));
        } catch (ProgramException e) {
            throw new IllegalArgumentException("cannot be used: " + e.getMessage(), e);
        } catch (InvalidJsonException | JsonSchemaException e) {
            throw new IllegalArgumentException("is not a valid JSON Schema: " + e.getMessage(), e);
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException("is nested too deeply", e);
        }
    }

    private static JsonNode parse(String json, Steps steps) {
        return new Documents(json, steps).measured(JsonDialect.STRICT.parse(JsonText.ofLimited(json)));
    }

    private static ValidatorFactory validators(Steps steps) {
        return new ValidatorFactory().withJsonNodeFactory(NODES).withEvaluatorFactory(new SchemaKeywords(steps));
    }

    /// Validates a file against a schema.
    ///
    /// @throws IllegalArgumentException if the file does not comply; the message continues a
    ///     sentence whose subject is the file
    static void check(String schema, NamespaceFile file) {
        try {
            var steps = new Steps("the JSON Schema");
            var rules = parse(schema, steps);
            var result = validators(steps).validate((Object) rules, (Object) tree(file, rules, steps));
            if (!result.isValid()) {
                throw new IllegalArgumentException("does not comply with its JSON Schema: "
                        + result.getErrors().stream()
                                .limit(FINDINGS_MAX)
                                .map(error -> error.getInstanceLocation() + " " + error.getError())
                                .map(text -> text.substring(0, Math.min(text.length(), FINDING_LENGTH_MAX)))
                                .collect(Collectors.joining("; ")));
            }
        } catch (InvalidJsonException | YamlEngineException e) {
            throw new IllegalArgumentException("is not well-formed: " + e.getMessage(), e);
        } catch (JsonSchemaException | ProgramException e) {
            throw new IllegalArgumentException("cannot be checked with its JSON Schema: " + e.getMessage(), e);
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException("is nested too deeply, or its JSON Schema refers to itself", e);
        }
    }

    private static JsonNode tree(NamespaceFile file, JsonNode schema, Steps steps) {
        return switch (file.format()) {
            case JSON -> parse(file.text(), steps);
            case YAML -> {
                var settings = LoadSettings.builder().build();
                yield JsonTrees.of(new StandardConstructor(settings)
                        .constructSingleDocument(Documents.yaml(file.text(), settings, steps)));
            }
            case PROPERTIES -> {
                var items = JsonTrees.object();
                PropertiesText.parse(file.text())
                        .forEach((name, value) -> items.set(name, item(value, type(schema, name))));
                yield new Documents(file.text(), steps).measured(items);
            }
            case TOML, XML, HTML, TEXT ->
                throw new IllegalArgumentException("has a JSON Schema, which is only for properties, YAML and JSON");
        };
    }

    /// Returns the type that the schema requires for a top-level item, or the empty string if it
    /// names none.
    private static String type(JsonNode schema, String name) {
        return schema.path("properties").path(name).path("type").asText("");
    }

    private static JsonNode item(String value, String type) {
        switch (type) {
            case "integer", "number" -> {
                Documents.checkLength(value.length());
                try {
                    return JsonTrees.of(new BigDecimal(value.strip()));
                } catch (NumberFormatException _) {
                    // Keep it as a string, which the schema then rejects.
                }
            }
            case "boolean" -> {
                if (value.strip().equals("true") || value.strip().equals("false")) {
                    return JsonTrees.of(Boolean.valueOf(value.strip()));
                }
            }
            default -> {
                // All other types stay strings.
            }
        }
        return JsonTrees.of(value);
    }
}
