package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Maps the declared ports of a pod to the ports at which it really listens. Pods that are plain
/// processes share the address of their node. So the node assigns a free port for each
/// `containerPort`, and reports the mapping in a condition of the pod.
public final class AssignedPorts {
    /// The type of the pod condition whose message holds the mapping, such as `8080=23017
    /// 9090=23018`.
    public static final String CONDITION = "althing.io/PortsAssigned";

    private static final Pattern PAIR = Pattern.compile("\\b(\\d{1,5})=(\\d{1,5})\\b");

    private AssignedPorts() {}

    /// Returns the assigned port for each `containerPort`. The map is empty if the pod lacks the
    /// condition, as a pod with its own address does.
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

    /// Returns the `containerPort` for a port that clients connect to.
    public static int declared(JsonNode pod, int actualPort) {
        return of(pod).entrySet().stream()
                .filter(each -> each.getValue() == actualPort)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(actualPort);
    }

    /// Formats a mapping of ports as the message of the condition.
    public static String message(Map<Integer, Integer> ports) {
        return ports.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(" "));
    }
}
