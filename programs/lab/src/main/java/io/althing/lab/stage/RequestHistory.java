package io.althing.lab.stage;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/// Records the clients' requests in a run, and checks each read against the earlier writes and
/// reads. It reports results that a linearizable register could not return.
final class RequestHistory {
    private static final int NEVER = Integer.MAX_VALUE;

    private final Map<String, Integer> began = new LinkedHashMap<>();
    private final Map<String, Integer> ended = new HashMap<>();
    private final Map<String, Integer> firstRead = new HashMap<>();
    private final Set<String> open = new HashSet<>();

    StageRequest begin(boolean isWrite, int node, int nowMillis) {
        String name = (isWrite ? "v" : "r") + (began.size() + 1);
        began.put(name, nowMillis);
        open.add(name);
        return new StageRequest(name, node);
    }

    /// Marks a request as finished. Returns false if it had already finished or timed out.
    boolean close(StageRequest request) {
        return open.remove(request.name());
    }

    /// Records that a request has succeeded, and returns how many milliseconds it took.
    int succeed(StageRequest request, int nowMillis) {
        ended.put(request.name(), nowMillis);
        return nowMillis - began.getOrDefault(request.name(), 0);
    }

    /// Records the result of a read. If the read missed a newer write, calls `violation` with the
    /// name of the broken invariant and the newer value.
    void check(StageRequest read, String value, int nowMillis, BiConsumer<String, String> violation) {
        int start = began.getOrDefault(read.name(), 0);
        int valueEnded = value.equals(StageRequest.NO_VALUE) ? -1 : ended.getOrDefault(value, NEVER);
        List<String> newer = began.entrySet().stream()
                .filter(each -> StageRequest.isWrite(each.getKey()) && each.getValue() > valueEnded)
                .map(Map.Entry::getKey)
                .toList()
                .reversed();
        newer.stream()
                .filter(write -> ended.getOrDefault(write, NEVER) < start)
                .findFirst()
                .ifPresentOrElse(
                        write -> violation.accept("stale-read", write),
                        () -> newer.stream()
                                .filter(write -> firstRead.getOrDefault(write, NEVER) < start)
                                .findFirst()
                                .ifPresent(write -> violation.accept("read-goes-back", write)));
        firstRead.putIfAbsent(value, nowMillis);
    }
}
