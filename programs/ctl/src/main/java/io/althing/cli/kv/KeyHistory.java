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

/// The history of a key, as far as the cluster still has it: the value at the last compaction, and
/// the events since.
///
/// @param oldest the value before the first of `events`, if it is known
/// @param events the most recent events, oldest first
/// @param leftOut the number of older events that are omitted because of the limit
record KeyHistory(Optional<KeyValue> oldest, Deque<WatchEvent> events, long leftOut) {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(20);

    /// Reads the history of a key by replaying a watch up to the current revision.
    ///
    /// @param limit the maximum number of events to keep
    static KeyHistory of(Althing althing, Bytes key, long limit) {
        long now = althing.kv().get(Get.key(key)).await().revision();
        long compacted = 0;
        while (true) {
            try {
                return since(compacted, althing, key, now, limit);
            } catch (CompactedException e) {
                // Start again at the compacted revision. The first failure reveals where the history begins; a
                // later one means that another compaction has happened.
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
            while (reader.deliveredRevision() < now) {
                // Request a progress notification, because the key may never get an event that shows that the watch
                // has reached `now`.
                reader.requestProgress();
                for (WatchEvent event : reader.next(POLL_TIMEOUT)) {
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
