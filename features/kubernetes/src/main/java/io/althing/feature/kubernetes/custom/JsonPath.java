package io.althing.feature.kubernetes.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.platform.program.ProgramException;
import io.althing.platform.program.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A parsed JSONPath of a printer column, such as `.status.conditions[?(@.type=="Ready")].status`.
/// It supports fields, indexes, slices, `*`, `..` and filters with a comparison.
record JsonPath(List<Function<JsonNode, Stream<JsonNode>>> parts) {
    private static final int LENGTH_MAX = 1_000;
    private static final Pattern PART =
            Pattern.compile("(?<deep>\\.(?=\\.))|(?<all>\\.\\*|\\[\\*])|\\.(?<field>(?:[^.\\[\\\\]++|"
                    + "\\\\.)*+)|\\[['\"](?<quoted>[^'\"]*+)['\"]]"
                    + "|\\[(?<from>-?\\d{1,9})?(?<slice>:(?<to>-?\\d{1,9})?)?]"
                    + "|\\[\\?\\(\\s*+@(?<left>[^\\s=!<>()]*+)\\s*+(?:(?<operator>[=!]=|"
                    + "[<>]=?)\\s*+(?:['\"](?<text>[^'\"]*+)['\"]|" + "(?<bare>[\\w.-]++))\\s*+)?\\)]");

    /// Parses a path.
    ///
    /// @throws IllegalArgumentException if the text is not a supported JSONPath
    static JsonPath parse(String text) {
        List<Function<JsonNode, Stream<JsonNode>>> parts = new ArrayList<>();
        Matcher part = PART.matcher(text);
        for (int at = 0; at < text.length(); at = part.end()) {
            if (text.length() > LENGTH_MAX || !part.region(at, text.length()).lookingAt()) {
                throw new IllegalArgumentException("must be a JSONPath of fields, indexes and filters, with at most "
                        + LENGTH_MAX + " characters");
            }
            parts.add(partOf(part));
        }
        return new JsonPath(parts);
    }

    private static Function<JsonNode, Stream<JsonNode>> partOf(Matcher part) {
        String field = part.group(part.group("field") == null ? "quoted" : "field");
        if (field != null) {
            String name = field.replace("\\", "");
            return node -> Stream.ofNullable(name.isEmpty() ? node : node.get(name));
        } else if (part.group("deep") != null) {
            return JsonPath::withDescendants;
        } else if (part.group("all") != null) {
            return ObjectJson::stream;
        } else if (part.group("left") != null) {
            JsonPath left = parse(part.group("left"));
            String operator = Objects.toString(part.group("operator"), "");
            String right = Objects.toString(part.group("text"), part.group("bare"));
            return node -> ObjectJson.stream(node)
                    .filter(each -> holds(left.firstIn(each, new Steps("the filter")), operator, right));
        }
        int from = Integer.parseInt(Objects.toString(part.group("from"), "0"));
        int to = Integer.parseInt(Objects.toString(part.group("to"), "999999999"));
        boolean isSlice = part.group("slice") != null;
        return node -> {
            int first = from < 0 ? Math.max(0, node.size() + from) : from;
            return ObjectJson.stream(node)
                    .limit(isSlice ? Math.max(0, to < 0 ? node.size() + to : to) : first + 1L)
                    .skip(first);
        };
    }

    private static Stream<JsonNode> withDescendants(JsonNode node) {
        return Stream.concat(Stream.of(node), ObjectJson.stream(node).flatMap(JsonPath::withDescendants));
    }

    private static boolean holds(JsonNode left, String operator, @Nullable String right) {
        if (left.isMissingNode() || right == null) {
            return !left.isMissingNode();
        }
        int sign = left.isNumber()
                ? Double.compare(left.asDouble(), TextNode.valueOf(right).asDouble(Double.NaN))
                : left.asText().compareTo(right);
        return operator.equals("!=") ? sign != 0 : operator.contains(sign == 0 ? "=" : sign < 0 ? "<" : ">");
    }

    /// Returns the first value that the path selects. Returns a missing node if there is none, or
    /// if the budget of steps is used up.
    JsonNode firstIn(JsonNode root, Steps steps) {
        List<JsonNode> found = List.of(root);
        try {
            for (var part : parts) {
                List<JsonNode> next = new ArrayList<>();
                found.forEach(each -> part.apply(each).forEach(value -> {
                    steps.charge(500L + value.size());
                    next.add(value);
                }));
                found = next;
            }
        } catch (ProgramException e) {
            return MissingNode.getInstance();
        }
        return found.isEmpty() ? MissingNode.getInstance() : found.getFirst();
    }
}
