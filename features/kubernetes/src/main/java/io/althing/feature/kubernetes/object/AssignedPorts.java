package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The ports at which a pod really listens. Pods that are plain processes share the address of
/// their node, which assigns a free port for each `containerPort` and reports it in a condition.
public final class AssignedPorts {
    /// The type of the condition. Its message is such as `8080=23017 9090=23018`.
    public static final String CONDITION = "althing.io/PortsAssigned";

    private static final Pattern PAIR = Pattern.compile("\\b(\\d{1,5})=(\\d{1,5})\\b");

    private AssignedPorts() {}

    /// Returns the assigned port by `containerPort`; nothing for a pod with an address of its own.
    public static Map<Integer, Integer> of(JsonNode pod) {
        Map<Integer, Integer> ports = new TreeMap<>();
        for (JsonNode condition : pod.at("/status/conditions")) {
            if (condition.path("type").asText().equals(CONDITION)) {
                PAIR.matcher(condition.path("message").asText())
                        .results()
                        .forEach(pair -> ports.put(Integer.valueOf(pair.group(1)), Integer.valueOf(pair.group(2))));
            }
        }
        return ports;
    }

    /// Returns the port that clients must connect to.
    public static int actual(JsonNode pod, int containerPort) {
        return of(pod).getOrDefault(containerPort, containerPort);
    }

    /// Returns the message of the condition.
    public static String message(Map<Integer, Integer> ports) {
        return ports.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(" "));
    }
}
