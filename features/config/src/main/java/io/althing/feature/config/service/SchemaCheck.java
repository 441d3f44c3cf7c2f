package io.althing.feature.config.service;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import dev.harrel.jsonschema.JsonSchemaException;
import dev.harrel.jsonschema.ValidatorFactory;
import dev.harrel.jsonschema.providers.GsonNode;
import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.NamespaceFile;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/// Checks files with a JSON Schema: JSON, YAML and properties. The items of properties are the
/// members of one object; they are numbers and booleans where the schema wants these.
final class SchemaCheck {
    private static final Gson JSON =
            new GsonBuilder().setStrictness(Strictness.STRICT).create();
    private static final int FINDINGS_MAX = 10;

    /// Aliases of YAML can stand for any number of elements.
    private static final int ELEMENTS_MAX = 1 << 20;

    private static final int DEPTH_MAX = 100;

    private SchemaCheck() {}

    /// @throws IllegalArgumentException if it is no JSON Schema; the message continues a sentence
    static void checkSchema(String schema) {
        try {
            validators().createValidator().registerSchema(JSON.fromJson(schema, JsonElement.class));
        } catch (JsonParseException | JsonSchemaException e) {
            throw new IllegalArgumentException("is no JSON Schema: " + e.getMessage(), e);
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException("is nested too deeply", e);
        }
    }

    private static ValidatorFactory validators() {
        return new ValidatorFactory()
                .withJsonNodeFactory(new GsonNode.Factory())
                .withEvaluatorFactory(SchemaPatterns.evaluators());
    }

    /// @throws IllegalArgumentException if the file does not comply; the message continues a
    ///     sentence that begins with the file
    static void check(String schema, NamespaceFile file) {
        try {
            var rules = JSON.fromJson(schema, JsonElement.class);
            var result = validators().validate((Object) rules, (Object) tree(file, rules));
            if (!result.isValid()) {
                throw new IllegalArgumentException("does not comply with its JSON Schema: "
                        + result.getErrors().stream()
                                .limit(FINDINGS_MAX)
                                .map(error -> error.getInstanceLocation() + " " + error.getError())
                                .collect(Collectors.joining("; ")));
            }
        } catch (JsonParseException | YamlEngineException e) {
            throw new IllegalArgumentException("is not well-formed: " + e.getMessage(), e);
        } catch (JsonSchemaException e) {
            throw new IllegalArgumentException("cannot be checked with its JSON Schema: " + e.getMessage(), e);
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException("is nested too deeply, or its JSON Schema refers to itself", e);
        }
    }

    private static JsonElement tree(NamespaceFile file, JsonElement schema) {
        return switch (file.format()) {
            case JSON -> JSON.fromJson(file.text(), JsonElement.class);
            case YAML -> new YamlTree().of(new Load(LoadSettings.builder().build()).loadFromString(file.text()), 0);
            case PROPERTIES -> {
                var items = new JsonObject();
                PropertiesText.parse(file.text())
                        .forEach((name, value) -> items.add(name, item(value, type(schema, name))));
                yield items;
            }
            case TOML, XML, HTML, TEXT ->
                throw new IllegalArgumentException("has a JSON Schema, which is only for properties, YAML and JSON");
        };
    }

    /// The type that the schema wants for an item; empty if it does not say so.
    private static String type(JsonElement schema, String name) {
        return schema instanceof JsonObject rules
                        && rules.get("properties") instanceof JsonObject properties
                        && properties.get(name) instanceof JsonObject rule
                        && rule.get("type") instanceof JsonPrimitive type
                ? type.getAsString()
                : "";
    }

    private static JsonPrimitive item(String value, String type) {
        switch (type) {
            case "integer", "number" -> {
                try {
                    return new JsonPrimitive(new BigDecimal(value.strip()));
                } catch (NumberFormatException _) {
                    // The schema refuses the text.
                }
            }
            case "boolean" -> {
                if (value.strip().equals("true") || value.strip().equals("false")) {
                    return new JsonPrimitive(Boolean.valueOf(value.strip()));
                }
            }
            default -> {
                // A text.
            }
        }
        return new JsonPrimitive(value);
    }

    /// A document of YAML as JSON.
    private static final class YamlTree {
        private int elements;

        JsonElement of(@Nullable Object value, int depth) {
            elements++;
            if (elements > ELEMENTS_MAX || depth > DEPTH_MAX) {
                throw new IllegalArgumentException("has too many elements, or is nested too deeply");
            }
            return switch (value) {
                case null -> JsonNull.INSTANCE;
                case Map<?, ?> map -> {
                    var object = new JsonObject();
                    map.forEach((key, each) -> object.add(String.valueOf(key), of(each, depth + 1)));
                    yield object;
                }
                case Collection<?> all -> {
                    var array = new JsonArray();
                    all.forEach(each -> array.add(of(each, depth + 1)));
                    yield array;
                }
                case Boolean flag -> new JsonPrimitive(flag);
                case Number number -> new JsonPrimitive(number);
                case Object other -> new JsonPrimitive(other.toString());
            };
        }
    }
}
