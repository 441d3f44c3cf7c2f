package io.althing.compatibility.apollo;

import io.althing.compatibility.HttpResults;
import io.althing.compatibility.apollo.ApolloHistory.Call;
import io.althing.compatibility.apollo.ApolloHistory.Place;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Writes and reads one environment of Apollo or of Althing, with the same requests.
///
/// @param admin the URL of Apollo's admin service; empty for Althing
/// @param token the token for Apollo's portal; empty for Althing
record ApolloSide(String environment, String config, String admin, String portal, String token) {
    static ApolloSide ofMember(int port, String environment) {
        String url = "http://127.0.0.1:" + port + "/" + environment;
        return new ApolloSide(environment, url, "", url, "");
    }

    /// Sends a call, and returns the response as [HttpResults#send] does.
    Map<String, Object> run(Call call) {
        Map<String, Object> fields = new HashMap<>(call.body());
        fields.putAll(Map.of("dataChangeCreatedBy", "apollo", "dataChangeLastModifiedBy", "apollo"));
        String namespace = call.place().path();
        String path = call.path();
        if (path.contains("$BRANCH")) {
            path = path.replace("$BRANCH", branch(call.place()));
        }
        if (path.contains("$RELEASE")) {
            String id = HttpResults.at(get("/envs/$ENV" + namespace + "/releases/latest"), "/body/id");
            path = path.replace("$RELEASE", id.isEmpty() ? "0" : id);
        }
        fields.computeIfPresent("namespaceId", (_, _) -> HttpResults.at(get("ADMIN" + namespace), "/body/id"));
        return send(
                call.method(), path + (path.contains("?") ? "&" : "?") + "operator=apollo", HttpResults.json(fields));
    }

    Map<String, Object> get(String path) {
        return send("GET", path, "");
    }

    private Map<String, Object> send(String method, String path, String body) {
        String url = path.startsWith("ADMIN")
                ? admin + path.substring("ADMIN".length())
                : portal + "/openapi/v1" + path.replace("$ENV", environment);
        return HttpResults.send(
                method, url, body, "Content-Type", "application/json;charset=UTF-8", "Authorization", token);
    }

    private String branch(Place place) {
        return HttpResults.at(get("/envs/$ENV" + place.path() + "/branches"), "/body/clusterName");
    }

    /// Returns what scripts and clients see of each namespace. A field is missing if the namespace lacks that part.
    Map<Place, Map<String, Object>> read(List<Place> places) {
        Map<Place, Map<String, Object>> all = new LinkedHashMap<>();
        for (Place place : places) {
            String path = "/envs/$ENV" + place.path();
            Map<String, Object> found = new TreeMap<>();
            found.put("items", items(place));
            found.compute("release", (_, _) -> field(get(path + "/releases/latest"), "configurations"));
            found.compute("client", (_, _) -> readAsClient(place, "ip=10.0.0.9"));
            if (branch(place) instanceof String branch && !branch.isEmpty()) {
                found.put("grayItems", items(new Place(place.app(), branch, place.name())));
                // The open API of Apollo's portal omits the items of a rule. Its admin service has the same route.
                String rules = (admin.isEmpty() ? path : "ADMIN" + place.path()) + "/branches/" + branch + "/rules";
                found.put("grayRules", selectors(place, get(rules)));
                found.compute("clientWithAddress", (_, _) -> readAsClient(place, "ip=10.0.0.1"));
                found.compute("clientWithLabel", (_, _) -> readAsClient(place, "ip=10.0.0.9&label=blue"));
            }
            all.put(place, found);
        }
        return all;
    }

    /// Returns a field of a response's body, or null. Apollo responds with 400 or 404 if a namespace is missing.
    private static Object field(Map<String, Object> response, String name) {
        if (!Set.of(200, 400, 404).contains(response.get("status"))) {
            throw new IllegalStateException("a read has failed: " + response);
        }
        return response.get("body") instanceof Map<?, ?> body ? body.get(name) : null;
    }

    private static List<?> list(Object value) {
        return value instanceof List<?> list ? list : List.of();
    }

    /// Returns the edited items, without the lines that have only a comment.
    private Map<String, String> items(Place place) {
        Map<String, String> items = new TreeMap<>();
        for (Object item : list(field(get("/envs/$ENV" + place.path() + "/items?size=1000"), "content"))) {
            items.merge(HttpResults.at(item, "/key"), HttpResults.at(item, "/value"), (a, b) -> a + " and " + b);
        }
        items.remove("");
        return items;
    }

    /// Returns the addresses and labels that select a client of the namespace's application. Apollo can divide them
    /// among several rules. The value `*` selects all clients in either list, and no client sends an empty label.
    private static Set<String> selectors(Place place, Map<String, Object> rules) {
        Set<String> selectors = new TreeSet<>();
        for (Object each : list(field(rules, "ruleItems"))) {
            if (each instanceof Map<?, ?> rule && place.app().equals(rule.get("clientAppId"))) {
                for (String kind : List.of("clientIpList", "clientLabelList")) {
                    list(rule.get(kind)).stream()
                            .filter(value -> !value.equals(""))
                            .forEach(value -> selectors.add(value.equals("*") ? "*" : kind + "=" + value));
                }
            }
        }
        return selectors;
    }

    private Object readAsClient(Place place, String query) {
        String url = String.join("/", config, "configs", place.app(), place.cluster(), place.name()) + "?" + query;
        return field(HttpResults.send("GET", url, "", "Accept", "*/*"), "configurations");
    }
}
