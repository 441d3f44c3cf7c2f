package io.althing.cli.command;

import java.util.LinkedHashMap;
import java.util.Map;

/// A context: the saved connection settings for one cluster. Each value has the format of the
/// command-line option with the same name, and is empty if it is not set.
///
/// @param password the unencrypted password; empty unless the user chose to store it
public record ClusterContext(String endpoints, String user, String password, String cacert, String cert, String key) {
    public static final ClusterContext NONE = new ClusterContext("", "", "", "", "", "");

    static ClusterContext of(Map<?, ?> map) {
        return new ClusterContext(
                text(map, "endpoints"),
                text(map, "user"),
                text(map, "password"),
                text(map, "cacert"),
                text(map, "cert"),
                text(map, "key"));
    }

    private static String text(Map<?, ?> map, String name) {
        Object value = map.get(name);
        return value == null ? "" : value.toString();
    }

    /// Returns the values that are set, by name.
    public Map<String, String> values() {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("endpoints", endpoints);
        all.put("user", user);
        all.put("password", password);
        all.put("cacert", cacert);
        all.put("cert", cert);
        all.put("key", key);
        all.values().removeIf(String::isEmpty);
        return all;
    }

    /// Returns a description that omits the password.
    @Override
    public String toString() {
        return "Context[endpoints=" + endpoints + ", user=" + user + "]";
    }
}
