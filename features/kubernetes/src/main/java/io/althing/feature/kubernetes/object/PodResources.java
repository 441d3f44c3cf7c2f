package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Adds up the resources of a pod's containers. Amounts are in thousandths for `cpu`, and in whole
/// units for other resources. A resource with the amount 0 is left out.
public final class PodResources {
    /// The cap for one amount. It is larger than any node, and small enough that adding it to a
    /// node's sum cannot overflow.
    private static final long AMOUNT_MAX = 1L << 48;

    private PodResources() {}

    public static Map<String, Long> requests(JsonNode spec) {
        return peak(spec, "/resources/requests");
    }

    public static Map<String, Long> limits(JsonNode spec) {
        return peak(spec, "/resources/limits");
    }

    public static long amount(String resource, JsonNode quantity) {
        return resource.equals("cpu") ? Quantity.millis(quantity) : Quantity.units(quantity);
    }

    public static boolean isSidecar(JsonNode initContainer) {
        return initContainer.path("restartPolicy").asText().equals("Always");
    }

    /// Returns the init containers and the main containers.
    public static Stream<JsonNode> containers(JsonNode spec) {
        return Stream.of("initContainers", "containers").flatMap(list -> ObjectJson.stream(spec.path(list)));
    }

    /// An init container runs together only with the sidecars that were started before it.
    private static Map<String, Long> peak(JsonNode spec, String pointer) {
        Map<String, Long> running = new TreeMap<>();
        Map<String, Long> peak = new TreeMap<>();
        for (JsonNode container : spec.path("initContainers")) {
            Map<String, Long> own = add(new TreeMap<>(), container.at(pointer));
            own.forEach(
                    (resource, amount) -> peak.merge(resource, amount + running.getOrDefault(resource, 0L), Math::max));
            if (isSidecar(container)) {
                add(running, container.at(pointer));
            }
        }
        spec.path("containers").forEach(each -> add(running, each.at(pointer)));
        running.forEach((resource, amount) -> peak.merge(resource, amount, Math::max));
        add(peak, spec.path("overhead")).values().removeIf(amount -> amount == 0);
        return peak;
    }

    private static Map<String, Long> add(Map<String, Long> sums, JsonNode quantities) {
        for (Map.Entry<String, JsonNode> each : quantities.properties()) {
            sums.merge(
                    each.getKey(),
                    Math.clamp(amount(each.getKey(), each.getValue()), 0, AMOUNT_MAX),
                    (a, b) -> Math.min(a + b, AMOUNT_MAX));
        }
        return sums;
    }
}
