package io.althing.feature.keys.state;

import io.althing.store.module.Workspace;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Maintains the statistics of the keys with the most conflicts, which operators can list.

public final class ConflictTallies {
    public static final int KEYS_MAX = 50;

    /// The count of a key is reset if the key has had no conflict for this long.
    public static final long KEPT_MILLIS = 3_600_000;

    private ConflictTallies() {}

    static void add(Workspace keys, List<KeysOperation.Conflicts> counts) {
        long now = keys.calendarMillis();
        for (KeysOperation.Conflicts each : counts) {
            var old = KeysTables.CONFLICTS.get(keys, each.name());
            KeysTables.CONFLICTS.put(keys, each.name(), new KeysTables.Tally(recent(old, now) + each.count(), now));
        }
        KeysTables.CONFLICTS.all().rows(keys, Integer.MAX_VALUE).stream()
                .sorted(Comparator.comparingLong(row -> -recent(row.value(), now)))
                .skip(KEYS_MAX)
                .toList()
                .forEach(row -> KeysTables.CONFLICTS.delete(keys, row.key()));
    }

    /// Returns the conflict count of a key, or 0 if its last conflict is older than [#KEPT_MILLIS].
    public static long recent(KeysTables.@Nullable Tally tally, long nowMillis) {
        return tally == null || tally.lastMillis() + KEPT_MILLIS < nowMillis ? 0 : tally.conflicts();
    }
}
