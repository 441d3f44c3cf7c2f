package io.althing.compatibility.kubernetes.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.compatibility.kubernetes.KubernetesCluster;
import io.althing.compatibility.kubernetes.peer.JsonApi.Answer;
import io.althing.compatibility.kubernetes.peer.RandomWrites.Subject;
import io.althing.compatibility.kubernetes.peer.RandomWrites.Write;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Sends the same random applies, updates and patches of several managers to a member and to a real
/// kube-apiserver, and compares the objects, their managed fields and the errors.
@Tag("extended")
class WritesDifferentialTest {
    private static final int SEEDS = 2 * Integer.getInteger("althing.effort", 1);
    private static final int WRITES_PER_SEED = 25;

    private static KubernetesCluster cluster;
    private static JsonApi real;
    private static JsonApi ours;

    @BeforeAll
    static void start() throws Exception {
        real = RealApiServer.shared();
        // The real server has no controllers that would write, too.
        cluster = new KubernetesCluster(1, "--kubernetes-controllers=none");
        ours = new JsonApi(real.client(), cluster.url(0).toString(), "");
        RandomWrites.define(real);
        RandomWrites.define(ours);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @MethodSource("io.althing.compatibility.kubernetes.peer.RandomWrites#subjects")
    void randomWritesHaveTheSameResults(Subject subject) {
        Map<Integer, Integer> codes = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        for (int seed = 1; seed <= SEEDS; seed++) {
            firstDifference(subject, seed, codes).ifPresent(failures::add);
        }
        System.out.println(subject + ": responses by code " + codes);
        assertThat(failures).isEmpty();
        assertThat(codes).containsKeys(200, 201, 409);
    }

    private static Optional<String> firstDifference(Subject subject, int seed, Map<Integer, Integer> codes) {
        var writes = new RandomWrites(subject, "seed-" + seed, seed);
        ObjectNode live = null;
        for (int i = 0; i < WRITES_PER_SEED; i++) {
            Write write = writes.next(live);
            Answer expected = real.send(write.method(), write.path(), write.mediaType(), body(real, subject, write));
            if (subject.isCustom()
                    && expected.body().path("message").asText().contains("Invalid value: \"null\"")
                    && write.mediaType().contains("apply")) {
                // The real server leaves null where an apply has removed all parts, and refuses that.
                continue;
            }
            Answer actual = ours.send(write.method(), write.path(), write.mediaType(), body(ours, subject, write));
            codes.merge(expected.code(), 1, Integer::sum);
            boolean isScale = write.path().contains("/scale?");
            List<String> differences = new ArrayList<>(
                    JsonDifferences.between(comparable(expected, isScale), comparable(actual, isScale)));
            ObjectNode before = live;
            if (expected.body().path("apiVersion").asText().equals(subject.apiVersion()) && expected.code() < 300) {
                live = comparable(expected, isScale);
            } else if (differences.isEmpty() && expected.code() < 300) {
                String address = subject.path() + "/seed-" + seed;
                live = comparable(real.get(address), false);
                differences.addAll(JsonDifferences.between(live, comparable(ours.get(address), false)));
            }
            if (!differences.isEmpty()) {
                return Optional.of("%n%s, seed %d, write %d: %s%n  messages: real %s, ours %s%n  %s%n  before: %s"
                        .formatted(
                                subject,
                                seed,
                                i,
                                String.join("\n    ", differences),
                                expected.body().path("message"),
                                actual.body().path("message"),
                                write,
                                before));
            }
        }
        return Optional.empty();
    }

    /// An update of a custom object needs the version that this server has.
    private static JsonNode body(JsonApi api, Subject subject, Write write) {
        if (!write.method().equals("PUT") || !subject.isCustom()) {
            return write.body();
        }
        ObjectNode object = write.body().deepCopy();
        Metadata.of(object)
                .set(
                        "resourceVersion",
                        api.get(subject.path() + "/" + Metadata.name(object))
                                .body()
                                .at("/metadata/resourceVersion"));
        return object;
    }

    /// Leaves out what depends on the server and its clock, and the order that follows from the clock.
    private static ObjectNode comparable(Answer answer, boolean isScale) {
        if (answer.code() >= 300) {
            // For `scale`, the real server names that version instead of the manager's.
            return comparableError(
                    answer.code(),
                    ObjectJson.parse(answer.body()
                            .toString()
                            .replaceAll("using (autoscaling|apps|example.com)/v\\d", isScale ? "using" : "$0")
                            .getBytes(StandardCharsets.UTF_8)));
        }
        ObjectNode object = answer.body().<ObjectNode>deepCopy().put("code", answer.code());
        ObjectNode metadata = Metadata.of(object).remove(List.of("uid", "resourceVersion", "creationTimestamp"));
        JsonNode entries = metadata.path("managedFields");
        ObjectNode byManager = metadata.putObject("managedFields");
        for (JsonNode entry : entries) {
            String identity = Stream.of("manager", "operation", "apiVersion", "subresource")
                    .map(field -> entry.path(field).asText())
                    .collect(Collectors.joining(" "));
            byManager.set(identity, ((ObjectNode) entry).without("time"));
        }
        return object;
    }

    /// The real server responds with 500 to some faults of the client, and we with 400.
    private static ObjectNode comparableError(int code, JsonNode status) {
        ObjectNode error = ObjectJson.object()
                .put("code", code == 500 && status.path("reason").asText().isEmpty() ? 400 : code);
        Set<String> causes = new TreeSet<>();
        for (JsonNode cause : status.at("/details/causes")) {
            causes.add(cause.path("field").asText() + " "
                    + cause.path(code == 409 ? "message" : "reason").asText());
        }
        causes.forEach(error.putArray("causes")::add);
        return code == 409 ? error.set("message", status.get("message")) : error;
    }
}
