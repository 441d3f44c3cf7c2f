package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.kubernetes.object.AssignedPorts;
import io.althing.platform.endpoint.PortProbe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;

/// Assigns ports of the node to its pods. It cycles through the range, so a released port is reused
/// as late as possible. A client with an outdated endpoint then finds a closed port, and not
/// another pod. Thread-safe.
public final class PortPool {
    private final int first;
    private final int count;

    /// The ports that are in use by pods. Guarded by this, like `position`.
    @GuardedBy("this")
    private final Set<Integer> assigned = new HashSet<>();

    private int position;

    /// Creates a pool of the ports from `first` to `last`, both inclusive.
    public PortPool(int first, int last) {
        this.first = first;
        this.count = last - first + 1;
        this.position = ThreadLocalRandom.current().nextInt(count);
    }

    /// Assigns a port of the node to each TCP `containerPort`, and returns this mapping. It uses
    /// the `hostPort` if there is one, else the port that the pod had before the agent restarted,
    /// else a new port.
    ///
    /// @throws IOException if the range has too few free ports
    synchronized Map<Integer, Integer> assign(JsonNode pod) throws IOException {
        Map<Integer, Integer> earlier = AssignedPorts.of(pod);
        Map<Integer, Integer> ports = new TreeMap<>();
        for (String list : List.of("initContainers", "containers")) {
            for (JsonNode container : pod.path("spec").path(list)) {
                for (JsonNode port : container.path("ports")) {
                    int declared = port.path("containerPort").asInt();
                    int fixed = pod.at("/spec/hostNetwork").asBoolean()
                            ? declared
                            : port.path("hostPort").asInt();
                    if (port.path("protocol").asText("TCP").equals("TCP") && !ports.containsKey(declared)) {
                        ports.put(
                                declared, fixed > 0 ? fixed : take(earlier.getOrDefault(declared, 0), ports.values()));
                    }
                }
            }
        }
        assigned.addAll(ports.values());
        return ports;
    }

    @GuardedBy("this")
    private int take(int preferred, Collection<Integer> taken) throws IOException {
        if (preferred >= first && preferred < first + count && !taken.contains(preferred) && isFree(preferred)) {
            return preferred;
        }
        for (int i = 0; i < count; i++) {
            position = (position + 1) % count;
            if (!taken.contains(first + position) && isFree(first + position)) {
                return first + position;
            }
        }
        throw new IOException("no port from " + first + " to " + (first + count - 1)
                + " is free: give the agent a larger range with --pod-ports");
    }

    @GuardedBy("this")
    private boolean isFree(int port) {
        return !assigned.contains(port) && PortProbe.isFree(new InetSocketAddress(port));
    }

    synchronized void release(Collection<Integer> ports) {
        ports.forEach(assigned::remove);
    }
}
