package io.althing.server.history;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Counts how the current rows of a team differ from those of an export, for each table. An export
/// has no revisions of rows, so [StoreComparison] cannot compare it.
///
/// Pass all current rows first. An empty hash stands for a live row, which no restore changes.
public final class RowDifferences {
    private record Place(String part, ByteString key) {}

    private final Map<Place, ByteString> unmatched = new HashMap<>();
    private final Map<String, Long> onlyRestored = new TreeMap<>();
    private final Map<String, Long> different = new TreeMap<>();

    public void current(String part, ByteString key, ByteString hash) {
        unmatched.put(new Place(part, key), hash);
    }

    public void restored(String part, ByteString key, ByteString hash) {
        ByteString current = unmatched.remove(new Place(part, key));
        if (!hash.isEmpty() && !hash.equals(current) && !ByteString.EMPTY.equals(current)) {
            (current == null ? onlyRestored : different).merge(part, 1L, Long::sum);
        }
    }

    public List<String> describe() {
        Map<String, Long> onlyCurrent = unmatched.entrySet().stream()
                .filter(each -> !each.getValue().isEmpty())
                .collect(Collectors.groupingBy(each -> each.getKey().part(), TreeMap::new, Collectors.counting()));
        return List.of(
                "rows that only the cluster has: " + text(onlyCurrent),
                "rows that only the restored data has: " + text(onlyRestored),
                "rows that differ: " + text(different));
    }

    private static String text(Map<String, Long> counts) {
        return counts.isEmpty()
                ? "none"
                : counts.entrySet().stream()
                        .map(each -> each.getKey() + " " + each.getValue())
                        .collect(Collectors.joining(", "));
    }
}
