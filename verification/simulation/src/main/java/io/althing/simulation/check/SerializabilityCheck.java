package io.althing.simulation.check;

import io.althing.simulation.workload.RecordedCall;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Checks strict serializability with a dependency graph, after Adya and Elle. Edges lead from the
/// writer of a value to its readers, from a reader to the call that overwrote the value, and from a
/// call to those that began after it returned. The graph must have no cycles. Values are unique and
/// writes return the previous value, so the order of versions is known without revisions.
public final class SerializabilityCheck {
    private final List<KeyAccesses> nodes = new ArrayList<>();
    private final List<TreeSet<Integer>> edges = new ArrayList<>();

    /// The node of the call that wrote each pair of key and value.
    private final Map<String, Integer> writers = new HashMap<>();

    private final Map<String, Integer> overwriters = new HashMap<>();
    private long checked;

    public SerializabilityCheck(List<RecordedCall> recordedCalls) {
        Set<String> keys = KeyAccesses.keys(recordedCalls);
        for (RecordedCall recordedCall : recordedCalls) {
            if (recordedCall.kind != RecordedCall.Kind.LOCAL_READ) {
                KeyAccesses keyAccesses = new KeyAccesses(recordedCall, keys);
                if (!keyAccesses.reads.isEmpty() || !keyAccesses.writes.isEmpty()) {
                    nodes.add(keyAccesses);
                    edges.add(new TreeSet<>());
                }
            }
        }
    }

    public long checked() {
        return checked;
    }

    /// Builds the dependency graph and checks it.
    ///
    /// @throws AssertionError if there is a cycle, or a call read a value that no call wrote
    public void check() {
        for (int i = 0; i < nodes.size(); i++) {
            remember(i);
        }
        for (int i = 0; i < nodes.size(); i++) {
            link(i);
        }
        linkTime();
        findCycle();
    }

    private void remember(int node) {
        KeyAccesses keyAccesses = nodes.get(node);
        keyAccesses.writes.forEach((key, value) -> {
            if (!value.equals(KeyAccesses.NOTHING)) {
                writers.put(name(key, value), node);
            }
            String seen = keyAccesses.reads.get(key);
            if (seen != null && !seen.equals(KeyAccesses.NOTHING)) {
                Integer other = overwriters.put(name(key, seen), node);
                Checks.require(
                        other == null || isUnanswered(other) || isUnanswered(node),
                        () -> "two calls replaced the same " + seen + " of " + key + ": " + keyAccesses.recordedCall);
            }
        });
    }

    private boolean isUnanswered(int node) {
        return nodes.get(node).recordedCall.result() == null;
    }

    private static String name(String key, String value) {
        return key + "=" + value;
    }

    private void link(int node) {
        KeyAccesses keyAccesses = nodes.get(node);
        keyAccesses.reads.forEach((key, value) -> {
            if (value.equals(KeyAccesses.NOTHING)) {
                return;
            }
            Integer writer = writers.get(name(key, value));
            Checks.require(
                    writer != null && nodes.get(writer).recordedCall.ending() != RecordedCall.Ending.REFUSED,
                    () -> "saw " + value + ", which no call wrote: " + keyAccesses.recordedCall);
            if (writer != null) {
                edge(writer, node);
            }
            Integer overwriter = overwriters.get(name(key, value));
            if (overwriter != null) {
                edge(node, overwriter);
            }
        });
    }

    private void edge(Integer from, Integer to) {
        if (!from.equals(to)) {
            edges.get(from).add(to);
            checked++;
        }
    }

    /// Adds edges for the real-time order of calls. Each response gets an extra node. The call
    /// points to that node, and the node leads to all calls that began after the response.
    private void linkTime() {
        List<Integer> byReturn = new ArrayList<>();
        List<Integer> byCall = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            byCall.add(i);
            if (nodes.get(i).recordedCall.result() != null) {
                byReturn.add(i);
            }
        }
        byReturn.sort(Comparator.comparingLong(i -> nodes.get(i).recordedCall.endedNanos()));
        byCall.sort(Comparator.comparingLong(i -> nodes.get(i).recordedCall.begunNanos));
        int moment = -1;
        int returned = 0;
        for (int node : byCall) {
            long begunNanos = nodes.get(node).recordedCall.begunNanos;
            while (returned < byReturn.size()
                    && nodes.get(byReturn.get(returned)).recordedCall.endedNanos() < begunNanos) {
                edges.add(new TreeSet<>());
                int next = edges.size() - 1;
                edges.get(byReturn.get(returned)).add(next);
                if (moment >= 0) {
                    edges.get(moment).add(next);
                }
                moment = next;
                returned++;
            }
            if (moment >= 0) {
                edges.get(moment).add(node);
            }
        }
    }

    /// Throws an [AssertionError] if the graph has a cycle. It repeatedly removes nodes without
    /// incoming edges; if any node remains, there is a cycle.
    private void findCycle() {
        int[] incoming = new int[edges.size()];
        edges.forEach(targets -> targets.forEach(target -> incoming[target]++));
        List<Integer> free = new ArrayList<>();
        for (int i = 0; i < incoming.length; i++) {
            if (incoming[i] == 0) {
                free.add(i);
            }
        }
        while (!free.isEmpty()) {
            for (int target : edges.get(free.removeLast())) {
                if (--incoming[target] == 0) {
                    free.add(target);
                }
            }
        }
        if (Arrays.stream(incoming).anyMatch(count -> count > 0)) {
            throw new AssertionError("calls depend on each other in a cycle: " + circle(incoming));
        }
    }

    private List<String> circle(int[] incoming) {
        int at = 0;
        while (incoming[at] == 0) {
            at++;
        }
        List<Integer> way = new ArrayList<>();
        while (!way.contains(at)) {
            way.add(at);
            at = previous(at, incoming);
        }
        return way.subList(way.indexOf(at), way.size()).reversed().stream()
                .filter(node -> node < nodes.size())
                .map(node -> nodes.get(node).recordedCall.toString())
                .toList();
    }

    /// Returns a predecessor of `node` that [#findCycle] has not removed. Every remaining node has
    /// one.
    private int previous(int node, int[] incoming) {
        for (int i = 0; i < incoming.length; i++) {
            if (incoming[i] > 0 && edges.get(i).contains(node)) {
                return i;
            }
        }
        throw new IllegalStateException("a remaining node has no predecessor");
    }
}
