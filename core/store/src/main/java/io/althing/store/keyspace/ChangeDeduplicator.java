package io.althing.store.keyspace;

import io.althing.store.data.Bytes;
import io.althing.store.watch.KeyChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/// Combines changes of one key within one revision.
public final class ChangeDeduplicator {
    static final Comparator<KeyChange> BY_KEY =
            (one, other) -> one.pair().key().compareTo(other.pair().key());

    /// The first and the last of several changes of one key.
    private record Repeat(KeyChange first, KeyChange last) {}

    private ChangeDeduplicator() {}

    /// Keeps only the last change of each key, because a key has only one version in a revision.
    /// The kept change refers to the version that the key had before its first change.
    @SuppressWarnings("ReferenceEquality") // Only its identity tells the last change from an equal one.
    public static List<KeyChange> lastOfEachKey(List<KeyChange> all) {
        // The sort is stable, and takes linear time for the changes of a range, which are in order.
        var sorted = new ArrayList<>(all);
        sorted.sort(BY_KEY);
        var repeats = new TreeMap<Bytes, Repeat>();
        int first = 0;
        for (int end = 1; end <= sorted.size(); end++) {
            if (end == sorted.size() || BY_KEY.compare(sorted.get(first), sorted.get(end)) != 0) {
                if (end - first > 1) {
                    repeats.put(sorted.get(first).pair().key(), new Repeat(sorted.get(first), sorted.get(end - 1)));
                }
                first = end;
            }
        }
        var kept = new ArrayList<KeyChange>();
        for (KeyChange change : all) {
            Repeat repeat = repeats.get(change.pair().key());
            if (repeat == null) {
                kept.add(change);
            } else if (repeat.last == change) {
                kept.add(new KeyChange(change.isDelete(), change.pair(), repeat.first.previous(), change.account()));
            }
        }
        return kept;
    }
}
