package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Selects objects whose labels meet all requirements. Without requirements it selects all.
public record LabelSelector(List<Requirement> requirements) {
    public static final LabelSelector ALL = new LabelSelector(List.of());

    private static final int TEXT_MAX = 16 << 10;
    private static final Pattern TERM = Pattern.compile("\\s*+(?:!\\s*+([\\w./-]++)|([\\w./-]++)"
            + "(?:\\s*+(==|=|!=|>|<)\\s*+([\\w.-]*+)|\\s++(in|notin)\\s*+\\(([\\w.,\\s-]*+)\\))?)\\s*+(,|$)");

    /// One condition on a label.
    ///
    /// @param operator `In`, `NotIn`, `Exists`, `DoesNotExist`, `Gt` or `Lt`. Any other operator
    ///     matches nothing
    public record Requirement(String key, String operator, List<String> values) {
        boolean matches(JsonNode labels) {
            JsonNode value = labels.get(key);
            return switch (operator) {
                case "In" -> value != null && values.contains(value.asText());
                case "NotIn" -> value == null || !values.contains(value.asText());
                case "Exists" -> value != null;
                case "DoesNotExist" -> value == null;
                case "Gt" -> value != null && compareWith(value.asText()) > 0;
                case "Lt" -> value != null && compareWith(value.asText()) < 0;
                default -> false;
            };
        }

        private int compareWith(String value) {
            try {
                return values.size() == 1 ? Long.compare(Long.parseLong(value), Long.parseLong(values.getFirst())) : 0;
            } catch (NumberFormatException e) {
                return 0;
            }
        }

        @Override
        public String toString() {
            String all = String.join(",", values);
            return switch (operator) {
                case "In" -> values.size() == 1 ? key + "=" + all : key + " in (" + all + ")";
                case "NotIn" -> key + " notin (" + all + ")";
                case "DoesNotExist" -> "!" + key;
                case "Gt" -> key + ">" + all;
                case "Lt" -> key + "<" + all;
                default -> key;
            };
        }
    }

    /// Parses a selector in the syntax of query parameters, such as `app=web,tier in
    /// (a,b),!canary`.
    ///
    /// @throws ApiStatusException 400 if the text is not a valid selector
    public static LabelSelector parse(String text) {
        if (text.length() > TEXT_MAX) {
            throw ApiStatusException.badRequest("the label selector is longer than " + TEXT_MAX + " characters");
        }
        List<Requirement> requirements = new ArrayList<>();
        Matcher term = TERM.matcher(text);
        int at = 0;
        for (boolean hasMore = !text.isBlank(); hasMore; at = term.end()) {
            if (!term.region(at, text.length()).lookingAt()) {
                throw ApiStatusException.badRequest("unable to parse requirement: \"" + text.substring(at)
                        + "\" is none of key, !key, key=value, key!=value, key in (a,b), key notin (a,b)");
            }
            requirements.add(checked(requirement(term)));
            hasMore = !term.group(7).isEmpty();
        }
        return new LabelSelector(List.copyOf(requirements));
    }

    /// Refuses keys and values that no label can have, as Kubernetes does. They would otherwise select
    /// nothing, or with a negation everything, and hide the mistake.
    private static Requirement checked(Requirement requirement) {
        List<String> errors = new ArrayList<>(NameFormat.QUALIFIED_NAME.errors(requirement.key));
        for (String value : requirement.values) {
            errors.addAll(NameFormat.LABEL_VALUE.errors(value));
            if (List.of("Gt", "Lt").contains(requirement.operator) && !isInteger(value)) {
                errors.add("for 'Gt', 'Lt' operators, the value must be an integer");
            }
        }
        if (!errors.isEmpty()) {
            throw ApiStatusException.badRequest(
                    "unable to parse requirement: \"" + requirement + "\": " + errors.getFirst());
        }
        return requirement;
    }

    private static boolean isInteger(String value) {
        try {
            var _ = Long.parseLong(value);
            return true;
        } catch (NumberFormatException _) {
            return false;
        }
    }

    private static Requirement requirement(Matcher term) {
        if (term.group(1) != null) {
            return new Requirement(term.group(1), "DoesNotExist", List.of());
        } else if (term.group(5) != null) {
            List<String> values = List.of(term.group(6).split(",", -1)).stream()
                    .map(String::strip)
                    .toList();
            return new Requirement(term.group(2), term.group(5).equals("in") ? "In" : "NotIn", values);
        } else if (term.group(3) == null) {
            return new Requirement(term.group(2), "Exists", List.of());
        }
        String operator = switch (term.group(3)) {
            case "!=" -> "NotIn";
            case ">" -> "Gt";
            case "<" -> "Lt";
            default -> "In";
        };
        return new Requirement(term.group(2), operator, List.of(term.group(4)));
    }

    /// Converts a selector from a spec, with `matchLabels` and `matchExpressions`. An absent
    /// selector selects all objects.
    public static LabelSelector of(JsonNode selector) {
        List<Requirement> requirements = new ArrayList<>(ofLabels(selector.path("matchLabels")).requirements);
        for (JsonNode each : selector.path("matchExpressions")) {
            requirements.add(new Requirement(
                    each.path("key").asText(), each.path("operator").asText(), ObjectJson.texts(each.path("values"))));
        }
        return new LabelSelector(List.copyOf(requirements));
    }

    /// Converts a plain map of labels, such as the selector of a Service.
    public static LabelSelector ofLabels(JsonNode labels) {
        return new LabelSelector(ObjectJson.textMap(labels).entrySet().stream()
                .map(each -> new Requirement(each.getKey(), "In", List.of(each.getValue())))
                .toList());
    }

    public boolean selects(JsonNode object) {
        JsonNode labels = object.path("metadata").path("labels");
        for (Requirement each : requirements) {
            if (!each.matches(labels)) {
                return false;
            }
        }
        return true;
    }

    /// Returns the selector in the syntax of query parameters.
    @Override
    public String toString() {
        return requirements.stream().map(Requirement::toString).collect(Collectors.joining(","));
    }
}
