package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// A real Prometheus with a folder that `ctl init` has written. It scrapes and evaluates every second.
final class RunningPrometheus implements AutoCloseable {
    private final HttpClient http = HttpClient.newHttpClient();
    private final String address;
    private final RunningProgram program;

    /// @param edit changes the text of the configuration
    RunningPrometheus(Path folder, Path data, Function<String, String> edit) throws IOException {
        String settings =
                edit.apply(Files.readString(folder.resolve("prometheus.yml")).replace(": 15s", ": 1s"));
        Path file = Files.writeString(Files.createTempFile(folder, "fast", ".yml"), settings);
        address = "127.0.0.1:" + FreePorts.take(1).getFirst();
        program = ChildProgram.of(
                        ForeignPrograms.find("prometheus"),
                        "--config.file=" + file,
                        "--storage.tsdb.path=" + Files.createTempDirectory(data, "prometheus"),
                        "--web.listen-address=" + address)
                .start()
                .awaitOutput("Server is ready to receive web requests");
    }

    JsonNode get(String path) {
        try {
            var request = HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/" + path));
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode())
                    .as("%s: %s", path, response.body())
                    .isEqualTo(200);
            return new ObjectMapper().readTree(response.body()).path("data");
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /// Returns the labels of each sample that an expression has now.
    List<JsonNode> query(String expression) {
        return get("query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
                .findValues("metric");
    }

    /// Returns the expression of each alert that Prometheus has loaded.
    Map<String, String> alerts() {
        Map<String, String> all = new TreeMap<>();
        get("rules")
                .findParents("query")
                .forEach(rule ->
                        all.put(rule.path("name").asText(), rule.path("query").asText()));
        return all;
    }

    /// Returns the alerts that are pending or firing.
    List<String> activeAlerts() {
        return get("alerts").findValuesAsText("alertname").stream()
                .distinct()
                .sorted()
                .toList();
    }

    /// Returns whether a member has declared a metric, with or without samples.
    boolean isDeclared(String metric) {
        return get("metadata?metric=" + metric).has(metric);
    }

    @Override
    public void close() {
        program.close();
        http.close();
    }
}
