package io.althing.feature.kubernetes.builtin.table;

import static io.althing.feature.kubernetes.object.ObjectJson.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.Timestamps;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Formats times, lists and selectors for the table cells of `kubectl get`.
public final class CellTexts {
    static final String NONE = "<none>";
    static final String UNSET = "<unset>";
    static final String UNKNOWN = "<unknown>";

    private CellTexts() {}

    public static String since(JsonNode time, long nowMillis) {
        return time.isTextual() ? duration(nowMillis - Timestamps.millis(time)) : UNKNOWN;
    }

    /// Formats a duration with two or three significant digits, such as `5m30s` or `47h`.
    public static String duration(long millis) {
        long seconds = millis / 1000;
        long minutes = seconds / 60;
        long hours = minutes / 60;
        long days = hours / 24;
        if (seconds < 120) {
            return seconds < -1 ? "<invalid>" : Math.max(seconds, 0) + "s";
        } else if (minutes < 180) {
            return minutes + "m" + rest(minutes < 10, seconds % 60, "s");
        } else if (hours < 48) {
            return hours + "h" + rest(hours < 8, minutes % 60, "m");
        } else if (days < 730) {
            return days + "d" + rest(days < 8, hours % 24, "h");
        }
        return days / 365 + "y" + rest(days < 8 * 365, days % 365, "d");
    }

    private static String rest(boolean isShown, long amount, String unit) {
        return isShown && amount > 0 ? amount + unit : "";
    }

    static String or(String text, String absent) {
        return text.isEmpty() ? absent : text;
    }

    static String join(JsonNode list, Function<JsonNode, String> text) {
        return stream(list).map(text).collect(Collectors.joining(","));
    }

    /// Joins the first three items and appends the number of further items. Returns `absent` for an
    /// empty list.
    static String some(List<String> all, String absent) {
        return all.size() > 3
                ? String.join(",", all.subList(0, 3)) + " + " + (all.size() - 3) + " more..."
                : or(String.join(",", all), absent);
    }

    static String labels(JsonNode map) {
        return or(LabelSelector.ofLabels(map).toString(), NONE);
    }

    static String selector(JsonNode selector) {
        return or(LabelSelector.of(selector).toString(), NONE);
    }

    /// Returns the status condition of the given type, or a missing node if the object has none.
    static JsonNode condition(JsonNode object, String type) {
        return stream(object.at("/status/conditions"))
                .filter(each -> each.path("type").asText().equals(type))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    static boolean holds(JsonNode object, String conditionType) {
        return condition(object, conditionType).path("status").asText().equals("True");
    }
}
