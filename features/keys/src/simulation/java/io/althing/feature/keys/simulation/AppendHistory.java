package io.althing.feature.keys.simulation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Checks transactions that append to lists, as Kingsbury and Alvaro do in "Elle: Inferring
/// Isolation Anomalies from Experimental Observations". A list shows the order of its writes, so
/// the graph of dependencies is known, and must have no cycle that the isolation level forbids.

public final class AppendHistory {
    public enum Ending {
        COMMITTED,
        FAILED,
        UNKNOWN
    }

    /// One attempt of a transaction.
    ///
    /// @param element the unique element that it has appended to each list in `appended`
    /// @param reads the lists as it read them before its own appends
    /// @param began the tick of a shared counter at which it began; `ended` is the tick at which it
    ///     ended
    public record Attempt(
            long element, Ending ending, Map<String, List<Long>> reads, Set<String> appended, long began, long ended) {}

    /// An edge of the dependency graph.
    ///
    /// @param isAnti whether the first transaction has read a version that the second has replaced
    private record Dependency(int to, boolean isAnti) {}

    private final List<Attempt> committed = new ArrayList<>();
    private final Map<Long, Integer> byElement = new HashMap<>();
    private final List<List<Dependency>> graph = new ArrayList<>();
    private final Map<String, List<Long>> lists;

    private AppendHistory(Map<String, List<Long>> lists) {
        this.lists = lists;
    }

    /// Checks a history for anomalies, and returns the number of dependencies that it has examined.
    ///
    /// @param lists the final contents of the lists
    /// @throws AssertionError if there is an anomaly, which the message names
    public static long check(Collection<Attempt> attempts, Map<String, List<Long>> lists, boolean isSerializable) {
        var history = new AppendHistory(lists);
        attempts.forEach(history::admit);
        lists.forEach(history::addWrites);
        history.committed.forEach(history::addReads);
        history.addRealTime();
        history.requireNoCycle(isSerializable);
        return history.graph.stream().mapToLong(List::size).sum();
    }

    private List<Long> listOf(String key) {
        return lists.getOrDefault(key, List.of());
    }

    private static void require(boolean holds, Supplier<String> anomaly) {
        if (!holds) {
            throw new AssertionError(anomaly.get());
        }
    }

    private void admit(Attempt attempt) {
        long found = attempt.appended.stream()
                .filter(key -> listOf(key).contains(attempt.element))
                .count();
        require(
                found == 0 || attempt.ending != Ending.FAILED,
                () -> "G1a: an attempt that has failed has taken effect: " + attempt);
        if (found > 0 || attempt.ending == Ending.COMMITTED) {
            require(found == attempt.appended.size(), () -> "appends are lost: " + attempt);
            byElement.put(attempt.element, committed.size());
            committed.add(attempt);
            graph.add(new ArrayList<>());
        }
    }

    private int writerOf(long element) {
        require(byElement.containsKey(element), () -> "no transaction has committed the element " + element);
        return byElement.getOrDefault(element, 0);
    }

    private void add(int from, int to, boolean isAnti) {
        if (from != to) {
            graph.get(from).add(new Dependency(to, isAnti));
        }
    }

    private void addWrites(String key, List<Long> list) {
        require(Set.copyOf(list).size() == list.size(), () -> key + " has an element twice: " + list);
        for (int i = 0; i < list.size(); i++) {
            add(writerOf(list.get(Math.max(0, i - 1))), writerOf(list.get(i)), false);
        }
    }

    private void addReads(Attempt attempt) {
        int reader = writerOf(attempt.element);
        attempt.reads.forEach((key, read) -> {
            List<Long> list = listOf(key);
            require(
                    read.size() <= list.size() && list.subList(0, read.size()).equals(read),
                    () -> key + " was read as " + read + ", but ends as " + list);
            if (!read.isEmpty()) {
                add(writerOf(read.getLast()), reader, false);
            }
            if (read.size() < list.size()) {
                add(reader, writerOf(list.get(read.size())), true);
            }
        });
    }

    /// Adds the real-time order: a transaction follows all transactions that had ended when it
    /// began. A chain of extra nodes, one for each start, expresses this with few edges.
    private void addRealTime() {
        var beginnings = new TreeMap<Long, Integer>();
        for (Attempt attempt : committed.stream()
                .sorted(Comparator.comparingLong(Attempt::began))
                .toList()) {
            int node = graph.size();
            graph.add(new ArrayList<>());
            add(beginnings.isEmpty() ? node : node - 1, node, false);
            add(node, writerOf(attempt.element), false);
            beginnings.put(attempt.began, node);
        }
        for (Attempt attempt : committed) {
            var next = beginnings.higherEntry(attempt.ended);
            if (attempt.ending == Ending.COMMITTED && next != null) {
                add(writerOf(attempt.element), next.getValue(), false);
            }
        }
    }

    /// Searches for a forbidden cycle. Snapshot isolation allows only cycles with two consecutive
    /// anti-dependencies (Cerone and Gotsman, "Analysing Snapshot Isolation"). So a search state is
    /// `2 * node`, plus 1 if the node was reached by an anti-dependency.
    private void requireNoCycle(boolean isSerializable) {
        int[] nextEdge = new int[2 * graph.size()];
        boolean[] isOnPath = new boolean[nextEdge.length];
        var path = new ArrayList<Integer>();
        for (int start = 0; start < nextEdge.length; start++) {
            path.add(start);
            while (!path.isEmpty()) {
                int state = path.getLast();
                List<Dependency> edges = graph.get(state / 2);
                isOnPath[state] = nextEdge[state] < edges.size();
                if (!isOnPath[state]) {
                    path.removeLast();
                    continue;
                }
                Dependency edge = edges.get(nextEdge[state]++);
                int next = 2 * edge.to + (edge.isAnti ? 1 : 0);
                if (isSerializable || !edge.isAnti || state % 2 == 0) {
                    require(!isOnPath[next], () -> describe(path.subList(path.indexOf(next), path.size())));
                    path.add(next);
                }
            }
        }
    }

    private String describe(List<Integer> cycle) {
        return cycle.stream()
                .filter(state -> state / 2 < committed.size())
                .map(state -> (state % 2 == 1 ? "\n  replaces what the last has read: " : "\n  follows: ")
                        + committed.get(state / 2))
                .collect(Collectors.joining("", "the dependencies have a cycle:", ""));
    }
}
