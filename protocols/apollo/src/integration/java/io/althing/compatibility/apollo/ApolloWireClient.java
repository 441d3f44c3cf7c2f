package io.althing.compatibility.apollo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.compatibility.CallSequences;
import io.althing.compatibility.CallSequences.Step;
import io.althing.compatibility.HttpResults;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Sends the requests of Apollo's clients, and remembers the ids that the server has chosen.
final class ApolloWireClient implements CallSequences.Client {
    private final String application;
    private final String configUrl;
    private final String portalUrl;
    private final String token;
    private final Map<String, Object> knownIds = new TreeMap<>();
    private final Map<String, Object> notifiedIds = new TreeMap<>();
    private String branch = "no-branch";

    /// @param token the token for Apollo's portal; empty for Althing
    ApolloWireClient(String application, String configUrl, String portalUrl, String token) {
        this.application = application;
        this.configUrl = configUrl;
        this.portalUrl = portalUrl;
        this.token = token;
        for (Step step : ApolloCalls.preparation()) {
            assertThat(run(step)).as("%s", step).containsEntry("status", 200);
        }
    }

    @Override
    public Map<String, Object> run(Step step) {
        if (!step.isRead()) {
            knownIds.putAll(notifiedIds);
        }
        String url = portalUrl + "/openapi/v1" + step.target();
        Map<String, Object> result = switch (step.method()) {
            case "CLIENT" -> read(step);
            case "POLL" -> poll();
            case "LINK" -> linkPublicNamespace();
            case "ROLLBACK" ->
                send(
                        "PUT",
                        portalUrl + "/openapi/v1/envs/DEV/releases/"
                                + Long.parseLong(
                                        "0" + HttpResults.at(send("GET", url + "/releases/latest", ""), "/body/id"))
                                + "/rollback?operator=apollo",
                        "");
            default -> send(step.method(), url, step.body());
        };
        if (step.name().equals("createBranch")) {
            branch = HttpResults.at(result, "/body/clusterName");
        }
        return HttpResults.normalise(result, (name, value) -> switch (name) {
            case "id", "releaseKey", "notificationId", "dataChangeCreatedTime", "dataChangeLastModifiedTime" -> "set";
            case "details" -> new TreeSet<>(((Map<?, ?>) value).keySet());
            default ->
                value instanceof List<?> list
                        ? HttpResults.sorted(list, "namespaceName", "key")
                        : value.equals(branch) ? "$BRANCH" : value;
        });
    }

    /// Sends Apollo one write at a time, because its database H2 can give concurrent inserts the same id.
    private Map<String, Object> send(String method, String url, String body) {
        if (token.isEmpty() || method.equals("GET")) {
            return sendNow(method, url, body);
        }
        synchronized (ApolloWireClient.class) {
            return sendNow(method, url, body);
        }
    }

    private Map<String, Object> sendNow(String method, String url, String body) {
        return HttpResults.send(
                method,
                url.replace("$CASE", application).replace("$BRANCH", branch),
                body.replace("$CASE", application),
                "Content-Type",
                "application/json;charset=UTF-8",
                "Authorization",
                token);
    }

    /// Only Apollo needs this step before an override, and its open API has no call for it.
    private Map<String, Object> linkPublicNamespace() {
        return token.isEmpty() ? Map.of("status", 200) : send("POST", portalUrl + "/apps/$CASE/namespaces", """
                [{"env":"DEV",
                "namespace":{"appId":"$CASE","clusterName":"default","namespaceName":"$CASE-common"}}]""");
    }

    private Map<String, Object> read(Step step) {
        Map<String, Object> result = send("GET", configUrl + step.target(), "");
        String key = URLEncoder.encode(HttpResults.at(result, "/body/releaseKey"), UTF_8);
        if (!key.isEmpty()) {
            result.put(
                    "again",
                    send("GET", configUrl + step.target() + "&releaseKey=" + key, "")
                            .get("status"));
        } else if (result.get("body") instanceof String text) {
            var items = new Properties();
            try {
                items.load(new StringReader(text));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            result.put("body", items);
        }
        return result;
    }

    /// Returns the notifications since the last write, by namespace. It first waits for a marker
    /// release, because Apollo processes releases in the background, but in order.
    private Map<String, Object> poll() {
        Step marker = ApolloCalls.RELEASE_MARKER;
        requireSuccess(send(marker.method(), portalUrl + "/openapi/v1" + marker.target(), marker.body()));
        poll("always");
        var result = poll("always", "application", "settings.yml", application + "-common");
        knownIds.put("always", notifiedIds.get("always"));
        return result;
    }

    private void requireSuccess(Map<String, Object> result) {
        assertThat(result)
                .as("the response of %s", token.isEmpty() ? "Althing" : "Apollo")
                .containsEntry("status", 200);
    }

    private Map<String, Object> poll(String... namespaces) {
        var known = Stream.of(namespaces)
                .map(name -> Map.of("namespaceName", name, "notificationId", knownIds.getOrDefault(name, -1)))
                .toList();
        Map<String, Object> result = send(
                "GET",
                configUrl + "/notifications/v2?appId=$CASE&cluster=east&notifications="
                        + URLEncoder.encode(HttpResults.json(known), UTF_8),
                "");
        requireSuccess(result);
        Map<String, Object> byName = new TreeMap<>();
        for (Object each : (List<?>) result.get("body")) {
            String name = HttpResults.at(each, "/namespaceName");
            byName.put(name.replace(application, "$CASE"), each);
            notifiedIds.put(name, ((Map<?, ?>) each).get("notificationId"));
        }

        result.put("body", byName);
        return result;
    }
}
