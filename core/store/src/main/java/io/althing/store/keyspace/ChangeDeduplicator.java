package io.althing.store.keyspace;

import io.althing.store.data.Bytes;
import io.althing.store.data.SupersededVersion;
import io.althing.store.watch.KeyChange;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Combines changes of one key within one revision.
public final class ChangeDeduplicator {
    private ChangeDeduplicator() {}

    /// Keeps only the last change of each key, because a key has only one version in a revision.
    /// The kept change refers to the version that the key had before its first change.
    public static List<KeyChange> lastOfEachKey(List<KeyChange> all) {
        var firstPrevious = new TreeMap<Bytes, SupersededVersion>();
        var lastPosition = new TreeMap<Bytes, Integer>();
        for (int i = 0; i < all.size(); i++) {
            var keyChange = all.get(i);
            firstPrevious.putIfAbsent(keyChange.pair().key(), keyChange.previous());
            lastPosition.put(keyChange.pair().key(), i);
        }
        var kept = new ArrayList<KeyChange>();
        for (int i = 0; i < all.size(); i++) {
            var keyChange = all.get(i);
            var key = keyChange.pair().key();
            if (lastPosition.getOrDefault(key, -1) == i) {
                kept.add(new KeyChange(
                        keyChange.isDelete(),
                        keyChange.pair(),
                        firstPrevious.getOrDefault(key, SupersededVersion.NONE),
                        keyChange.account()));
            }
        }
        return kept;
    }
}
