package io.althing.compatibility.kubernetes.peer;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Lists where our JSON differs from that of the real server.
public final class JsonDifferences {
    private JsonDifferences() {}

    public static List<String> between(JsonNode real, JsonNode ours) {
        List<String> differences = new ArrayList<>();
        collect("", real, ours, differences);
        return differences;
    }

    private static void collect(String path, JsonNode real, JsonNode ours, List<String> differences) {
        if (real.isObject() && ours.isObject()) {
            Set<String> names = new TreeSet<>();
            real.fieldNames().forEachRemaining(names::add);
            ours.fieldNames().forEachRemaining(names::add);
            names.forEach(name -> collect(path + "/" + name, real.path(name), ours.path(name), differences));
        } else if (real.isArray() && ours.isArray() && real.size() == ours.size()) {
            for (int i = 0; i < real.size(); i++) {
                collect(path + "/" + i, real.get(i), ours.get(i), differences);
            }
        } else if (!real.equals(ours)) {
            differences.add(path + ": real <" + real + ">, ours <" + ours + ">");
        }
    }
}
