package io.althing.protocol.etcd;

import io.althing.protocol.etcd.message.EtcdResponses;
import io.althing.store.data.KeyValue;
import io.althing.store.watch.KeyEvent;
import io.etcd.jetcd.api.Event.EventType;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Converts events of the store into etcd's protobuf messages. Watchers of the same key need the
/// same event at about the same time, so the messages of small events are cached. Thread-safe.
final class EncodedEvents {
    private static final int SLOTS = 1 << 10;

    /// Larger events are not cached. All slots together hold at most 4 MiB.
    private static final int CACHED_BYTES_MAX = 4 << 10;

    private record Encoded(KeyEvent event, io.etcd.jetcd.api.Event message) {}

    private final AtomicReferenceArray<@Nullable Encoded> slots = new AtomicReferenceArray<>(SLOTS);

    io.etcd.jetcd.api.Event of(KeyEvent event) {
        if (sizeBytes(event) > CACHED_BYTES_MAX) {
            return encode(event);
        }
        int slot = slot(event);
        Encoded cached = slots.get(slot);
        // Watchers usually share the same event object, so equals() mostly compares only references.
        if (cached == null || !cached.event.equals(event)) {
            cached = new Encoded(event, encode(event));
            slots.set(slot, cached);
        }
        return cached.message;
    }

    private static int slot(KeyEvent event) {
        KeyValue pair = event.pair();
        int hash = Long.hashCode(pair.modRevision()) + 31 * pair.key().hashCode();
        return (hash ^ hash >>> 16) & SLOTS - 1;
    }

    private static int sizeBytes(KeyEvent event) {
        KeyValue previous = event.previous();
        return sizeBytes(event.pair()) + (previous == null ? 0 : sizeBytes(previous));
    }

    private static int sizeBytes(KeyValue pair) {
        return pair.key().length() + pair.value().length();
    }

    private static io.etcd.jetcd.api.Event encode(KeyEvent event) {
        io.etcd.jetcd.api.Event.Builder message = io.etcd.jetcd.api.Event.newBuilder()
                .setType(event.isDelete() ? EventType.DELETE : EventType.PUT)
                .setKv(EtcdResponses.pair(event.pair()));
        KeyValue previous = event.previous();
        if (previous != null) {
            message.setPrevKv(EtcdResponses.pair(previous));
        }
        return message.build();
    }
}
