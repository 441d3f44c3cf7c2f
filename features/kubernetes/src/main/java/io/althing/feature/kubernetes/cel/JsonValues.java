package io.althing.feature.kubernetes.cel;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.platform.program.Steps;
import io.althing.store.data.Bytes;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Presents JSON trees as CEL values, without copying them. The schema decides which strings are
/// timestamps or durations, and which numbers are doubles.
final class JsonValues {
    private static final Pattern KEYWORD =
            Pattern.compile("__(true|false|null|in|as|break|const|continue|else|for|function|if|"
                    + "import|let|loop|package|namespace|return|var|void|while)__");

    private JsonValues() {}

    static Object of(JsonNode node, JsonNode schema, Steps steps) {
        steps.charge(5);
        return switch (node.getNodeType()) {
            case OBJECT -> new Fields(node, schema, steps);
            case ARRAY -> new Items(node, schema, steps);
            case BOOLEAN -> node.booleanValue();
            case NUMBER -> number(node, schema.path("type").asText());
            case STRING ->
                schema.has("format")
                        ? formatted(node.asText(), schema.path("format").asText(), steps)
                        : node.asText();
            case NULL, MISSING, BINARY, POJO -> CelValues.Null.NULL;
        };
    }

    private static Object number(JsonNode node, String type) {
        if (node.canConvertToLong()
                && (type.equals("integer") || (node.isIntegralNumber() && !type.equals("number")))) {
            return node.longValue();
        }
        return node.doubleValue();
    }

    private static Object formatted(String text, String format, Steps steps) {
        steps.charge(text.length());
        try {
            return switch (format) {
                case "byte" -> Bytes.wrap(Base64.getDecoder().decode(text));
                case "duration" -> StringFormats.duration(text);
                case "date" ->
                    LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant();
                case "date-time" -> OffsetDateTime.parse(text).toInstant();
                default -> text;
            };
        } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
            throw new CelException("a string does not have its format " + format);
        }
    }

    /// Returns the property name for an escaped CEL identifier: `max-size` for `max__dash__size`,
    /// and `namespace` for `__namespace__`.
    static String unescaped(String name) {
        if (!name.contains("__")) {
            return name;
        }
        Matcher keyword = KEYWORD.matcher(name);
        return keyword.matches()
                ? keyword.group(1)
                : name.replace("__dot__", ".")
                        .replace("__dash__", "-")
                        .replace("__slash__", "/")
                        .replace("__underscores__", "__");
    }

    static boolean isUnordered(List<?> list) {
        return list instanceof Items items
                && !items.schema.path("x-kubernetes-list-type").asText("atomic").equals("atomic");
    }

    /// Returns the identity of a list element: the values of its key fields in a list of the type
    /// `map`, and the element itself in a set.
    static Object identity(List<?> list, Object element) {
        JsonNode keys = ((Items) list).schema.path("x-kubernetes-list-map-keys");
        return element instanceof Map<?, ?> fields && !keys.isEmpty()
                ? ObjectJson.texts(keys).stream()
                        .map(key -> Optional.ofNullable(fields.get(key)))
                        .toList()
                : element;
    }

    private static final class Items extends AbstractList<Object> {
        private final JsonNode node;
        private final JsonNode schema;
        private final Steps steps;

        Items(JsonNode node, JsonNode schema, Steps steps) {
            this.node = node;
            this.schema = schema;
            this.steps = steps;
        }

        @Override
        public Object get(int index) {
            return JsonValues.of(node.get(index), schema.path("items"), steps);
        }

        @Override
        public int size() {
            return node.size();
        }
    }

    private static final class Fields extends AbstractMap<Object, Object> {
        private final JsonNode node;
        private final JsonNode schema;
        private final Steps steps;

        Fields(JsonNode node, JsonNode schema, Steps steps) {
            this.node = node;
            this.schema = schema;
            this.steps = steps;
        }

        @Override
        public @Nullable Object get(Object key) {
            if (!(key instanceof String name)) {
                return null;
            }
            boolean isObject = schema.has("properties");
            String field = isObject && !node.has(name) ? unescaped(name) : name;
            JsonNode value = node.get(field);
            return value == null || (isObject && value.isNull())
                    ? null
                    : JsonValues.of(
                            value,
                            isObject ? schema.path("properties").path(field) : schema.path("additionalProperties"),
                            steps);
        }

        @Override
        public int size() {
            return schema.has("properties") ? entrySet().size() : node.size();
        }

        @Override
        public Set<Entry<Object, Object>> entrySet() {
            steps.charge((long) CelValues.ELEMENT_STEPS * node.size());
            Map<Object, Object> all = new LinkedHashMap<>();
            node.fieldNames().forEachRemaining(name -> all.computeIfAbsent(name, this::get));
            return all.entrySet();
        }
    }
}
