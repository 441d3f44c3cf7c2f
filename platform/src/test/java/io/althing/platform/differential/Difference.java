package io.althing.platform.differential;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// One value in which Althing differs from the system that it replaces.
///
/// @param subject what was done, such as a call with its arguments. Its first word names the call.
/// @param path where in the result the values are, such as `/messages/0/topic`
public record Difference(String subject, String path, String original, String ours) {
    /// Returns all differences between two normalised results. Maps, lists and Gson's trees are
    /// compared part by part, and other values with `equals`. A missing entry equals null.
    public static List<Difference> between(Object subject, Object original, Object ours) {
        List<Difference> differences = new ArrayList<>();
        collect(subject.toString(), "", original, ours, differences);
        return differences;
    }

    private static void collect(String subject, String path, Object original, Object ours, List<Difference> found) {
        if (unwrap(original) instanceof Map<?, ?> left && unwrap(ours) instanceof Map<?, ?> right) {
            Set<Object> names = new LinkedHashSet<>(left.keySet());
            names.addAll(right.keySet());
            names.forEach(name -> collect(subject, path + "/" + name, left.get(name), right.get(name), found));
        } else if (unwrap(original) instanceof List<?> left
                && unwrap(ours) instanceof List<?> right
                && left.size() == right.size()) {
            for (int i = 0; i < left.size(); i++) {
                collect(subject, path + "/" + i, left.get(i), right.get(i), found);
            }
        } else if (!Objects.equals(original, ours)) {
            found.add(new Difference(subject, path, String.valueOf(original), String.valueOf(ours)));
        }
    }

    private static Object unwrap(Object value) {
        return switch (value) {
            case JsonObject object -> object.asMap();
            case JsonArray array -> array.asList();
            case null, default -> value;
        };
    }

    /// Returns the name of the call and the path, without digits. Differences of one kind probably
    /// have one cause, so a report shows one example of each kind.
    String kind() {
        return (subject.split("[\\s(\\[]", 2)[0] + " " + path).replaceAll("\\d+", "");
    }

    /// Returns the text that the patterns of [ListedDifferences] are searched in.
    @Override
    public String toString() {
        return "%s differs in %s: original <%s>, ours <%s>"
                .formatted(subject, path.isEmpty() ? "/" : path, original, ours);
    }
}
