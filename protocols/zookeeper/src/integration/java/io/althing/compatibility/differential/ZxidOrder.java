package io.althing.compatibility.differential;

import java.util.Map;
import java.util.TreeMap;

/// Compares zxids of two servers. They number changes differently, but must agree on their order
/// and on which fields have the same zxid.
final class ZxidOrder {
    private final TreeMap<Long, Long> pairs = new TreeMap<>();

    boolean agrees(long left, long right) {
        Long known = pairs.get(left);
        if (known != null) {
            return known == right;
        }
        Map.Entry<Long, Long> earlier = pairs.lowerEntry(left);
        Map.Entry<Long, Long> later = pairs.higherEntry(left);
        if (earlier != null && earlier.getValue() >= right || later != null && later.getValue() <= right) {
            return false;
        }
        pairs.put(left, right);
        return true;
    }
}
