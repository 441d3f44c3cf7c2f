package io.althing.fuzz.ports;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Counts how the member has responded to changed and generated requests, and keeps the responses
/// that tell of a defect. Any thread.
final class Reach {
    /// For each format, how many such requests a handler must have answered with success, and how
    /// many with an error. The seeds of the suite get two to four times as many.
    private static final Map<String, Integer> MINIMUM = new TreeMap<>(Map.ofEntries(
            Map.entry("etcd grpc", 8),
            Map.entry("native grpc", 20),
            Map.entry("client json", 15),
            Map.entry("client http", 4),
            Map.entry("consul http", 15),
            Map.entry("apollo http", 8),
            Map.entry("kubernetes http", 3),
            Map.entry("nacos http", 5),
            Map.entry("nacos grpc", 10),
            Map.entry("rocketmq", 6),
            Map.entry("rocketmq classic", 6),
            Map.entry("seata", 6),
            Map.entry("redis", 10),
            Map.entry("zookeeper", 15),
            Map.entry("dns tcp", 3),
            Map.entry("dns udp", 3)));

    private static final int DEFECTS_MAX = 50;
    private static final Pattern DEFECT = Pattern.compile("request_defect|apply_failed|(?i:internal.error)"
            + "|Application error|UNKNOWN: null|java\\.[\\w.]+(Exception|Error)");

    private final Map<String, Map<Reply.Kind, Integer>> counts = new TreeMap<>();
    private final List<String> defects = new ArrayList<>();

    synchronized void add(long seed, Request request, boolean isDamaged, Reply reply) {
        if (isDamaged) {
            counts.computeIfAbsent(request.format(), _ -> new EnumMap<>(Reply.Kind.class))
                    .merge(reply.kind(), 1, Integer::sum);
        }
        if (reply.kind() != Reply.Kind.SUCCESS && DEFECT.matcher(reply.text()).find() && defects.size() < DEFECTS_MAX) {
            defects.add("seed %d: %.600s%n    got %.400s"
                    .formatted(seed, request.text().get(), reply.text()));
        }
    }

    synchronized List<String> defects() {
        return List.copyOf(defects);
    }

    /// Returns the formats that have too few successes or too few errors.
    synchronized List<String> missed() {
        return MINIMUM.keySet().stream()
                .filter(format -> {
                    Map<Reply.Kind, Integer> kinds = counts.getOrDefault(format, Map.of());
                    return Math.min(kinds.getOrDefault(Reply.Kind.SUCCESS, 0), kinds.getOrDefault(Reply.Kind.ERROR, 0))
                            < MINIMUM.get(format);
                })
                .toList();
    }

    @Override
    public synchronized String toString() {
        var table = new StringBuilder();
        counts.forEach((format, kinds) -> table.append("%-16s %s%n".formatted(format, kinds)));
        return table.toString();
    }
}
