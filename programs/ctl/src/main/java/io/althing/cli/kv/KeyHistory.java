package io.althing.cli.kv;

import io.althing.client.Althing;
import io.althing.client.error.CompactedException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchEvent;
import io.althing.client.watch.WatchReader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// The history of a key, as far as the cluster keeps it: the value at the last compaction, and all
/// events since.
///
/// @param oldest the value before the first event, if known
/// @param events the newest events, in order
/// @param leftOut number of older events that are not included
record KeyHistory(Optional<KeyValue> oldest, Deque<WatchEvent> events, long leftOut) {
    private static final Duration PATIENCE = Duration.ofMillis(20);

    /// @param limit the most events to keep
    static KeyHistory of(Althing althing, Bytes key, long limit) {
        long now = althing.kv().get(Get.key(key)).await().revision();
        long compacted = 0;
        while (true) {
            try {
                return since(compacted, althing, key, now, limit);
            } catch (CompactedException e) {
                // The first time, this is the start of the history; later, a compaction in the meantime.
                if (e.compactRevision() <= compacted) {
                    throw e;
                }
                compacted = e.compactRevision();
            }
        }
    }

    private static KeyHistory since(long compacted, Althing althing, Bytes key, long now, long limit) {
        Deque<WatchEvent> kept = new ArrayDeque<>();
        long leftOut = 0;
        Optional<KeyValue> oldest = compacted == 0
                ? Optional.empty()
                : althing.kv().get(Get.key(key).atRevision(compacted)).await().first();
        if (now <= compacted) {
            return new KeyHistory(oldest, kept, leftOut);
        }
        try (WatchReader reader = althing.watches().read(Watch.key(key).since(compacted + 1))) {
            reader.started();
            while (reader.told() < now) {
                // The watch may have no events up to now, and none later.
                reader.askProgress();
                for (WatchEvent event : reader.next(PATIENCE)) {
                    if (event.revision() <= now) {
                        kept.add(event);
                    }
                }
                while (kept.size() > limit) {
                    WatchEvent left = kept.remove();
                    oldest = left.kind() == WatchEvent.Kind.PUT ? Optional.of(left.entry()) : Optional.empty();
                    leftOut++;
                }
            }
        }
        return new KeyHistory(oldest, kept, leftOut);
    }

    boolean isEmpty() {
        return oldest.isEmpty() && events.isEmpty();
    }
}
